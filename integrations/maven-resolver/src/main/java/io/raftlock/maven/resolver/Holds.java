package io.raftlock.maven.resolver;

import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The locks that one thread holds, by name. Owned by that thread. */
final class Holds {
    private record Hold(LockGrant grant, boolean isExclusive, int count) {
        Hold plus(int change) {
            return new Hold(grant, isExclusive, count + change);
        }
    }

    private final Map<String, Hold> byName = new HashMap<>();

    /** The releases whose outcome the thread has not been told. */
    private final List<CompletableFuture<Void>> releases = new ArrayList<>();

    boolean contains(String name) {
        return byName.containsKey(name);
    }

    boolean isShared(String name) {
        Hold hold = byName.get(name);
        return hold != null && !hold.isExclusive();
    }

    void add(String name, LockGrant grant, boolean isExclusive) {
        byName.put(name, new Hold(grant, isExclusive, 1));
    }

    void reenter(String name) {
        byName.put(name, held(name).plus(1));
    }

    /**
     * Releases the lock if the thread has unlocked it as often as it had locked it.
     *
     * <p>Only the thread's last release waits for the cluster, and it reports the losses of all.
     * Resolver unlocks hundreds of locks one by one, and may skip the rest after an exception.
     *
     * @throws IllegalStateException if the thread does not hold the lock, or has lost a lock
     */
    void leave(String name) {
        Hold hold = held(name);
        if (hold.count() > 1) {
            byName.put(name, hold.plus(-1));
            return;
        }
        byName.remove(name);
        releases.add(hold.grant().releaseAsync());
        if (byName.isEmpty()) {
            awaitReleases();
        }
    }

    /** Releases every lock, without waiting for the cluster. */
    void releaseAll() {
        byName.values().stream().map(Hold::grant).forEach(LockGrant::releaseAsync);
        byName.clear();
        releases.clear();
    }

    private Hold held(String name) {
        Hold hold = byName.get(name);
        if (hold == null) {
            throw new IllegalStateException(
                    "this thread does not hold the lock \"%s\"".formatted(name));
        }
        return hold;
    }

    private void awaitReleases() {
        List<CompletableFuture<Void>> awaited = List.copyOf(releases);
        releases.clear();
        for (CompletableFuture<Void> release : awaited) {
            try {
                release.join();
            } catch (CompletionException failure) {
                // Any other failure leaves the release unconfirmed, which is no loss.
                if (failure.getCause() instanceof LockLostException lost) {
                    throw new IllegalStateException(
                            "another build may have used the same files of the local repository, so run this build again: "
                                    + lost.getMessage(),
                            lost);
                }
            }
        }
    }
}
