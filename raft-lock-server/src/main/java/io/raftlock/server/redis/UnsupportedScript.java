package io.raftlock.server.redis;

/** A script is outside the subset of Lua that the port understands. */
final class UnsupportedScript extends Refusal {
    private static final long serialVersionUID = 1;

    /**
     * @param why continues "it", and has no value of the caller
     */
    UnsupportedScript(String why) {
        super(
                POLICY
                        + "unsupported script: it "
                        + why
                        + "; raft-lock runs only scripts that acquire, compare, extend or delete locks"
                        + " (see docs/redis.md)");
    }
}
