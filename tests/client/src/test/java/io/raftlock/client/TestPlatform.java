package io.raftlock.client;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.protocol.InternalLimits;

import java.security.SecureRandom;
import java.util.Random;
import java.util.concurrent.Executor;

/** Platforms for clients whose loop and network a test provides. */
final class TestPlatform {
    private TestPlatform() {}

    static Platform of(Loop loop, Transport transport, long seed) {
        return of(loop, transport, seed, task -> loop.startThread("test-background", task));
    }

    static Platform of(Loop loop, Transport transport, long seed, Executor background) {
        return new Platform(
                loop,
                transport,
                background,
                new Random(seed),
                new SecureRandom(),
                "test",
                "test-host",
                ProcessHandle.current().pid(),
                () -> {},
                InternalLimits.STANDARD);
    }
}
