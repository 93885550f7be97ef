package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.LossReason;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A permit that counts as the current thread's, so that the thread never waits for itself. */
final class ThreadHeldPermit implements HeldLock {
    private static final ThreadLocal<List<String>> HELD = ThreadLocal.withInitial(ArrayList::new);

    private final HeldLock permit;

    private ThreadHeldPermit(HeldLock permit) {
        this.permit = permit;
    }

    static HeldLock of(HeldLock permit) {
        HELD.get().add(permit.name());
        return new ThreadHeldPermit(permit);
    }

    /** Returns how many permits of a semaphore the current thread holds. */
    static int count(String name) {
        return Collections.frequency(HELD.get(), name);
    }

    @Override
    public String name() {
        return permit.name();
    }

    @Override
    public List<String> names() {
        return permit.names();
    }

    @Override
    public boolean isExclusive() {
        return permit.isExclusive();
    }

    @Override
    public FencingToken token() {
        return permit.token();
    }

    @Override
    public void requireHeld() {
        permit.requireHeld();
    }

    @Override
    public CompletionStage<LossReason> lost() {
        return permit.lost();
    }

    @Override
    public CompletionStage<String> releaseRequested() {
        return permit.releaseRequested();
    }

    @Override
    public InterruptibleWork beginWork() {
        return permit.beginWork();
    }

    @Override
    public void extend(Duration time) {
        permit.extend(time);
    }

    @Override
    public void release() {
        HELD.get().remove(name());
        permit.release();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        HELD.get().remove(name());
        return permit.releaseAsync();
    }
}
