package io.raftlock.cli;

/** Connections without credentials and TLS, to any cluster. */
final class PlainCalls {
    private PlainCalls() {}

    static NodeCalls open() {
        return new NodeCalls(new NodeCalls.Settings(null, null, false, false, "", null));
    }
}
