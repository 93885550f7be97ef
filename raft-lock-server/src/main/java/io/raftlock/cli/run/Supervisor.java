package io.raftlock.cli.run;

import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.calls.HeldGrant;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.PrintableText;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Follows a job from its start until its last process has ended: feeds the lease to the watchdog,
 * passes signals on, and stands in for the watchdog if that fails. For use by one thread.
 */
final class Supervisor {
    static final Duration TICK = Duration.ofMillis(20);

    /** The client tells why a lease is cut short a moment after it is. */
    private static final long REASON_LIMIT_MILLIS = 100;

    private final LockGrant grant;
    private final Duration ttl;
    private final Watchdog watchdog;
    private final JobControl control;
    private final RunListener listener;
    private final CompletableFuture<LossReason> loss;
    private final CompletableFuture<String> request;
    private final PendingSignals signals = new PendingSignals();
    private boolean isLost;

    /** After SIGTERM, its sender decides how long the job's processes may take to end. */
    private boolean isStopping;

    private long commandEndCentis = Long.MAX_VALUE;

    /** When what the command has left behind is killed. */
    private long leftoversCentis = Long.MAX_VALUE;

    Supervisor(
            LockGrant grant,
            Duration ttl,
            Watchdog watchdog,
            JobControl control,
            RunListener listener) {
        this.control = control;
        this.grant = grant;
        this.ttl = ttl;
        this.watchdog = watchdog;
        this.listener = listener;
        loss = grant.lost().toCompletableFuture();
        request = grant.releaseRequested().toCompletableFuture();
    }

    /** Returns the exit code for this process. No process of the job is left by then. */
    int run(List<String> command) throws IOException, InterruptedException {
        Job job =
                control.prepare(watchdog.gate(), command, grant.token().value(), grant.lockName());
        try {
            listener.started(grant.token(), job.id());
            follow(job);
        } finally {
            job.kill();
            watchdog.killJob();
            // No limit: the lock must stay held for as long as a process cannot be ended.
            while (!job.hasEnded()) {
                job.kill();
                Thread.sleep(TICK.toMillis());
            }
        }
        listener.ended(job.exitCode());
        if (isLost && grant instanceof HeldGrant held) {
            // Otherwise the history would show an orderly close.
            held.giveUpLease();
        }
        return isLost ? ExitCode.LOCK_LOST : job.exitCode();
    }

    /** Returns when the job has ended, or has to be killed. */
    private void follow(Job job) throws IOException, InterruptedException {
        Deadlines sent = Deadlines.of(Deadlines.nowCentis(), grant.remaining(), ttl);
        watchdog.guard(job, sent);
        while (true) {
            forwardSignals(job);
            // Read first: what ended while the lock is found to be safe has ended under it.
            boolean hasEnded = job.hasEnded();
            Deadlines next = sent.next(Deadlines.nowCentis(), grant.remaining(), ttl);
            JobControl.State state = control.state();
            if (state != JobControl.State.RUNNING && next.killCentis() > sent.killCentis()) {
                // A "run" that is paused or killed renews nothing, whichever process was hit.
                next = sent;
            }
            if (state == JobControl.State.GONE) {
                watchdog.terminate();
            }
            if (next.differFrom(sent)) {
                watchdog.move(next);
                sent = next;
            }
            long now = Deadlines.nowCentis();
            boolean isGuarded = watchdog.isAlive();
            boolean isExpired = now >= next.killCentis() || watchdog.hasExpired();
            boolean mustDie = !isGuarded || now >= Math.min(next.killCentis(), leftoversCentis);
            if (mustDie) {
                job.kill();
            }
            if (!isLost && (isExpired || !isGuarded || request.isDone())) {
                isLost = true;
                watchdog.terminate();
                listener.losing(isGuarded || isExpired ? whyLost() : "its watchdog was killed");
            }
            if (hasEnded || mustDie) {
                return;
            }
            if (job.hasCommandEnded() && !isStopping) {
                endLeftovers(now, next);
            }
        }
    }

    /** Waits up to a tick for a signal, and passes on those that the job has not received. */
    private void forwardSignals(Job job) throws IOException, InterruptedException {
        Optional<ReceivedSignal> received = control.awaitSignal(TICK);
        long now = Deadlines.nowCentis();
        if (received.isPresent()) {
            signals.add(received.get(), now);
            isStopping |= received.get().signal() == PassedSignal.TERM;
        }
        for (ReceivedSignal settled : signals.takeSettled(now)) {
            if (!settled.isBroadcast() || job.hasLeftControlGroup()) {
                watchdog.signal(settled.signal().name());
            }
        }
    }

    /** Waits first, because the command may have died of a SIGTERM that is yet to be reported. */
    private void endLeftovers(long nowCentis, Deadlines deadlines) {
        commandEndCentis = Math.min(commandEndCentis, nowCentis);
        if (leftoversCentis == Long.MAX_VALUE
                && nowCentis - commandEndCentis >= PendingSignals.SETTLE_CENTIS) {
            watchdog.terminate();
            leftoversCentis = nowCentis + deadlines.killCentis() - deadlines.termCentis();
        }
    }

    private String whyLost() {
        CompletableFuture.anyOf(request, loss)
                .completeOnTimeout("", REASON_LIMIT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        LossReason reason =
                request.isDone() ? LossReason.FORCED : loss.getNow(LossReason.LEASE_RAN_OUT);
        String given = request.getNow("");
        return switch (reason) {
            case FORCED ->
                    "an operator is force-releasing it"
                            + (given.isEmpty()
                                    ? ""
                                    : " with the reason " + PrintableText.quoted(given));
            case LEASE_RAN_OUT -> "its lease was not renewed in time";
            case SESSION_EXPIRED, SESSION_CLOSED, CLIENT_CLOSED -> "its session has ended";
            case MAX_HOLD_REACHED, NO_LONGER_HELD -> "its hold has ended";
        };
    }
}
