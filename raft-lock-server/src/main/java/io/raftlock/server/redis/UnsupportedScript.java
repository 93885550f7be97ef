package io.raftlock.server.redis;

/** Signals that a script is outside the subset of Lua that the port understands. */
final class UnsupportedScript extends Refusal {
    /**
     * Creates a refusal.
     *
     * @param why what the script does wrong, such as "is nested too deeply"; must not contain the
     *     caller's values
     */
    UnsupportedScript(String why) {
        super(
                POLICY
                        + "unsupported script: it "
                        + why
                        + "; raft-lock runs only scripts that acquire, compare, extend or delete locks"
                        + " (see docs/integrations/redis.md); "
                        + OTHER_KINDS);
    }
}
