package io.raftlock.cli;

import io.raftlock.harness.host.LoopbackPorts;

/** Ports of the loopback interface at which nobody listens. */
final class TestPorts {
    private TestPorts() {}

    static int unused() {
        return new LoopbackPorts().next();
    }

    static String unusedAddress() {
        return "127.0.0.1:" + unused();
    }
}
