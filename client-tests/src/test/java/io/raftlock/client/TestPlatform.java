package io.raftlock.client;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.InternalLimits;

import java.security.SecureRandom;
import java.util.Random;

/** Platforms for clients whose loop and network a test provides. */
final class TestPlatform {
    private TestPlatform() {}

    static Platform of(Loop loop, Transport transport, long seed) {
        return new Platform(
                loop,
                transport,
                task -> loop.startThread("test-background", task),
                new Random(seed),
                new SecureRandom(),
                "test",
                "test-host",
                ProcessHandle.current().pid(),
                () -> {},
                InternalLimits.STANDARD);
    }
}
