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
 * Supervises a job until its last process has exited: sends lease deadlines to the watchdog,
 * forwards signals, and kills the job if the watchdog dies. For use by one thread.
 */
final class Supervisor {
    static final Duration TICK = Duration.ofMillis(20);

    /**
     * How long to wait for the reason for a shortened lease, which the client reports slightly
     * later.
     */
    private static final long REASON_TIMEOUT_MILLIS = 100;

    private final LockGrant grant;
    private final Duration ttl;
    private final Watchdog watchdog;
    private final JobControl control;
    private final RunListener listener;
    private final CompletableFuture<LossReason> loss;
    private final CompletableFuture<String> releaseRequest;
    private final PendingSignals signals = new PendingSignals();
    private boolean isLockLost;

    /**
     * Whether SIGTERM was received. Its sender then decides how long the job's processes may take
     * to exit.
     */
    private boolean isStopping;

    private long commandEndCentis = Long.MAX_VALUE;

    /** When to kill the processes that outlive the command. */
    private long killLeftoversCentis = Long.MAX_VALUE;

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
        releaseRequest = grant.releaseRequested().toCompletableFuture();
    }

    /**
     * Runs the job until all its processes have exited, and returns the exit code for this process.
     */
    int run(List<String> command) throws IOException, InterruptedException {
        Job job =
                control.prepare(watchdog.gate(), command, grant.token().value(), grant.lockName());
        try {
            listener.started(grant.token(), job.id());
            supervise(job);
        } finally {
            job.kill();
            watchdog.killJob();
            // No timeout: the lock must stay held for as long as any process survives.
            while (!job.hasEnded()) {
                job.kill();
                Thread.sleep(TICK.toMillis());
            }
        }
        listener.ended(job.exitCode());
        if (isLockLost && grant instanceof HeldGrant heldGrant) {
            // Otherwise the lock history would show a normal session close instead of a loss.
            heldGrant.giveUpLease();
        }
        return isLockLost ? ExitCode.LOCK_LOST : job.exitCode();
    }

    /** Returns when the job has ended, or has to be killed. */
    private void supervise(Job job) throws IOException, InterruptedException {
        Deadlines sentDeadlines = Deadlines.of(Deadlines.nowCentis(), grant.remaining(), ttl);
        watchdog.guard(job, sentDeadlines);
        while (true) {
            forwardSignals(job);
            // Check the job before the lease: if the lease is still valid afterwards, the job ended
            // under the lock.
            boolean hasEnded = job.hasEnded();
            Deadlines nextDeadlines =
                    sentDeadlines.next(Deadlines.nowCentis(), grant.remaining(), ttl);
            JobControl.State state = control.state();
            if (state != JobControl.State.RUNNING
                    && nextDeadlines.killCentis() > sentDeadlines.killCentis()) {
                // Do not extend the deadlines while the launcher shell or this JVM is paused or
                // dead.
                nextDeadlines = sentDeadlines;
            }
            if (state == JobControl.State.GONE) {
                watchdog.terminate();
            }
            if (nextDeadlines.differFrom(sentDeadlines)) {
                watchdog.move(nextDeadlines);
                sentDeadlines = nextDeadlines;
            }
            long nowCentis = Deadlines.nowCentis();
            boolean isWatchdogAlive = watchdog.isAlive();
            boolean isExpired = nowCentis >= nextDeadlines.killCentis() || watchdog.hasExpired();
            boolean mustKill =
                    !isWatchdogAlive
                            || nowCentis
                                    >= Math.min(nextDeadlines.killCentis(), killLeftoversCentis);
            if (mustKill) {
                job.kill();
            }
            if (!isLockLost && (isExpired || !isWatchdogAlive || releaseRequest.isDone())) {
                isLockLost = true;
                watchdog.terminate();
                listener.losing(
                        isWatchdogAlive || isExpired ? whyLost() : "its watchdog was killed");
            }
            if (hasEnded || mustKill) {
                return;
            }
            if (job.hasCommandEnded() && !isStopping) {
                endLeftovers(nowCentis, nextDeadlines);
            }
        }
    }

    /** Waits up to a tick for a signal, and forwards the signals that the job has not received. */
    private void forwardSignals(Job job) throws IOException, InterruptedException {
        Optional<ReceivedSignal> received = control.awaitSignal(TICK);
        long nowCentis = Deadlines.nowCentis();
        if (received.isPresent()) {
            signals.add(received.get(), nowCentis);
            isStopping |= received.get().signal() == PassedSignal.TERM;
        }
        for (ReceivedSignal settledSignal : signals.takeSettled(nowCentis)) {
            if (!settledSignal.isBroadcast() || job.hasLeftControlGroup()) {
                watchdog.signal(settledSignal.signal().name());
            }
        }
    }

    /**
     * Starts the termination grace period of processes that outlive the command. Waits briefly
     * first, because the command may have died of a SIGTERM that has not been reported yet.
     */
    private void endLeftovers(long nowCentis, Deadlines deadlines) {
        commandEndCentis = Math.min(commandEndCentis, nowCentis);
        if (killLeftoversCentis == Long.MAX_VALUE
                && nowCentis - commandEndCentis >= PendingSignals.SETTLE_CENTIS) {
            watchdog.terminate();
            killLeftoversCentis = nowCentis + deadlines.killCentis() - deadlines.termCentis();
        }
    }

    private String whyLost() {
        CompletableFuture.anyOf(releaseRequest, loss)
                .completeOnTimeout("", REASON_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        LossReason reason =
                releaseRequest.isDone() ? LossReason.FORCED : loss.getNow(LossReason.LEASE_RAN_OUT);
        String operatorReason = releaseRequest.getNow("");
        return switch (reason) {
            case FORCED ->
                    "an operator is force-releasing it"
                            + (operatorReason.isEmpty()
                                    ? ""
                                    : " with the reason " + PrintableText.quoted(operatorReason));
            case LEASE_RAN_OUT -> "its lease was not renewed in time";
            case SESSION_EXPIRED, SESSION_CLOSED, CLIENT_CLOSED -> "its session has ended";
            case MAX_HOLD_REACHED, NO_LONGER_HELD -> "its hold has ended";
        };
    }
}
