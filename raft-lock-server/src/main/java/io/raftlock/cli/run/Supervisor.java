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
    private boolean isLost;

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
        if (isLost && grant instanceof HeldGrant held) {
            // Otherwise the history would show an orderly close.
            held.giveUpLease();
        }
        return isLost ? ExitCode.LOCK_LOST : job.exitCode();
    }

    /** Returns when the job has ended, or has to be killed. */
    private void supervise(Job job) throws IOException, InterruptedException {
        Deadlines sent = Deadlines.of(Deadlines.nowCentis(), grant.remaining(), ttl);
        watchdog.guard(job, sent);
        while (true) {
            forwardSignals(job);
            // Read this before the lease: if the lease is still valid afterwards, the job ended
            // under the lock.
            boolean hasEnded = job.hasEnded();
            Deadlines next = sent.next(Deadlines.nowCentis(), grant.remaining(), ttl);
            JobControl.State state = control.state();
            if (state != JobControl.State.RUNNING && next.killCentis() > sent.killCentis()) {
                // Do not extend the deadlines while either process of "run" is paused or dead.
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
            boolean mustKill =
                    !isGuarded || now >= Math.min(next.killCentis(), killLeftoversCentis);
            if (mustKill) {
                job.kill();
            }
            if (!isLost && (isExpired || !isGuarded || releaseRequest.isDone())) {
                isLost = true;
                watchdog.terminate();
                listener.losing(isGuarded || isExpired ? whyLost() : "its watchdog was killed");
            }
            if (hasEnded || mustKill) {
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
