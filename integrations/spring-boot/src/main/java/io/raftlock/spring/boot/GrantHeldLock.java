package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A hold that no thread owns. Safe for use by several threads. */
final class GrantHeldLock implements HeldLock {
    private final LockGrant grant;
    private final boolean isExclusive;

    GrantHeldLock(LockGrant grant, boolean isExclusive) {
        this.grant = grant;
        this.isExclusive = isExclusive;
    }

    @Override
    public String name() {
        return grant.lockName();
    }

    @Override
    public List<String> names() {
        return grant.lockNames();
    }

    @Override
    public boolean isExclusive() {
        return isExclusive;
    }

    @Override
    public FencingToken token() {
        requireHeld();
        return grant.token();
    }

    @Override
    public void requireHeld() {
        if (!grant.isHeld()) {
            // A hold that has ended cannot be extended: this sends nothing, and throws the reason.
            grant.extend(Duration.ofMillis(1));
        }
    }

    @Override
    public CompletionStage<LossReason> lost() {
        return grant.lost();
    }

    @Override
    public CompletionStage<String> releaseRequested() {
        return grant.releaseRequested();
    }

    @Override
    public InterruptibleWork beginWork() {
        return InterruptibleWork.under(grant);
    }

    @Override
    public void extend(Duration time) {
        grant.extend(time);
    }

    @Override
    public void release() {
        grant.release();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        return grant.releaseAsync();
    }
}
