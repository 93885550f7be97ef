package io.raftlock.migration;

import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

record BothLockProviders(LockProvider raftLock, LockProvider old) implements LockProvider {
    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        Duration atMost = job.getLockAtMostFor();
        Duration atLeast = job.getLockAtLeastFor();
        Optional<SimpleLock> first =
                raftLock.lock(
                        new LockConfiguration(Instant.now(), job.getName(), atMost, Duration.ZERO));
        if (first.isEmpty()) {
            return Optional.empty();
        }
        Optional<SimpleLock> second = Optional.empty();
        boolean hasBoth = false;
        try {
            long deadline = System.nanoTime() + atMost.toNanos() / 10;
            second = old.lock(new LockConfiguration(Instant.now(), job.getName(), atMost, atLeast));
            if (second.isPresent()) {
                first = first.get().extend(atMost, atLeast);
                hasBoth = first.isPresent() && System.nanoTime() - deadline < 0;
            }
            return hasBoth ? Optional.of(new Both(first, second)) : Optional.empty();
        } finally {
            if (!hasBoth) {
                new Both(first, second).unlock();
            }
        }
    }

    private record Both(Optional<SimpleLock> first, Optional<SimpleLock> second)
            implements SimpleLock {
        @Override
        public void unlock() {
            try {
                second.ifPresent(SimpleLock::unlock);
            } finally {
                first.ifPresent(SimpleLock::unlock);
            }
        }
    }
}
