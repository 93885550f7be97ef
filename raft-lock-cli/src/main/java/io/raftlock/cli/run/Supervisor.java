package io.raftlock.cli.run;

import io.raftlock.cli.ExitCode;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.calls.HeldGrant;
import io.raftlock.server.config.PrintableText;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Supervises a job (a command and the processes that it starts) until its last process has exited.
 * The supervisor sends lease deadlines to the {@link Watchdog}, a separate process that enforces
 * them even if this JVM is paused. The supervisor also forwards signals, and kills the job if the
 * watchdog dies. For use by one thread.
 */
final class Supervisor {
    static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /**
     * How long to wait to learn why the lock is being lost. The client shortens the lease slightly
     * before it reports the reason.
     */
    private static final long REASON_TIMEOUT_MILLIS = 100;

    private static final long RELEASE_TIMEOUT_MILLIS = 2_000;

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
     * Whether SIGTERM was received. If so, its sender (such as systemd) decides when to kill the
     * processes that outlive the command, so {@link #killLeftoversCentis} is not set.
     */
    private boolean hasReceivedSigterm;

    /**
     * When the command was first seen to have exited, in centiseconds of {@linkplain
     * Deadlines#nowCentis system uptime}.
     */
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
                Thread.sleep(POLL_INTERVAL);
            }
        }
        listener.ended(job.exitCode());
        if (!isLockLost) {
            // The command's own failure is the more useful exit code.
            return release() || job.exitCode() != 0 ? job.exitCode() : ExitCode.LOCK_LOST;
        }
        if (grant instanceof HeldGrant heldGrant) {
            // End the session as lost, so that the lock history shows a loss instead of a normal
            // close.
            heldGrant.giveUpLease();
        }
        return ExitCode.LOCK_LOST;
    }

    /**
     * Releases the lock. Returns false if it had already been lost, which only the cluster may
     * know. A release that stays unconfirmed is no loss.
     */
    private boolean release() {
        Throwable failure =
                grant.releaseAsync()
                        .orTimeout(RELEASE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .handle(
                                (done, thrown) ->
                                        thrown instanceof CompletionException
                                                ? thrown.getCause()
                                                : thrown)
                        .join();
        if (failure instanceof LockLostException lost) {
            listener.lostBeforeRelease(explain(lost.reason(), JobControl.State.RUNNING));
            return false;
        }
        return true;
    }

    /** Starts the job, and monitors it until it has ended or has to be killed. */
    private void supervise(Job job) throws IOException, InterruptedException {
        Deadlines sentDeadlines = Deadlines.of(Deadlines.nowCentis(), grant.remaining(), ttl);
        watchdog.startJob(job, sentDeadlines);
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
                // Do not extend the deadlines while the launcher shell is paused or dead.
                nextDeadlines = sentDeadlines;
            }
            if (state == JobControl.State.GONE) {
                watchdog.terminateJob();
            }
            if (nextDeadlines.killTimeDiffersFrom(sentDeadlines)) {
                watchdog.updateDeadlines(nextDeadlines);
                sentDeadlines = nextDeadlines;
            }
            long nowCentis = Deadlines.nowCentis();
            boolean isWatchdogAlive = watchdog.isAlive();
            boolean isExpired =
                    nowCentis >= nextDeadlines.killCentis() || watchdog.hasDeadlinePassed();
            boolean mustKill =
                    !isWatchdogAlive
                            || nowCentis
                                    >= Math.min(nextDeadlines.killCentis(), killLeftoversCentis);
            if (mustKill) {
                job.kill();
            }
            if (!isLockLost && (isExpired || !isWatchdogAlive || releaseRequest.isDone())) {
                isLockLost = true;
                watchdog.terminateJob();
                listener.losing(
                        isWatchdogAlive || isExpired ? whyLost(state) : "its watchdog was killed");
            }
            if (hasEnded || mustKill) {
                return;
            }
            if (job.hasCommandEnded() && !hasReceivedSigterm) {
                terminateLeftoverProcesses(nowCentis, nextDeadlines);
            }
        }
    }

    /**
     * Waits up to {@link #POLL_INTERVAL} for a signal, and forwards the signals that the job has
     * not received. A signal that was broadcast to every process has already reached the job,
     * unless one of the job's processes has left this JVM's cgroup.
     */
    private void forwardSignals(Job job) throws IOException, InterruptedException {
        Optional<ReceivedSignal> received = control.awaitSignal(POLL_INTERVAL);
        long nowCentis = Deadlines.nowCentis();
        if (received.isPresent()) {
            signals.add(received.get(), nowCentis);
            hasReceivedSigterm |= received.get().signal() == ForwardedSignal.TERM;
        }
        for (ReceivedSignal settledSignal : signals.takeSettled(nowCentis)) {
            if (!settledSignal.isBroadcast() || job.hasLeftControlGroup()) {
                watchdog.signal(settledSignal.signal().name());
            }
        }
    }

    /**
     * Starts the termination grace period of processes that outlive the command. Does nothing until
     * shortly after the command has exited, because the command may have died of a SIGTERM that has
     * not been reported yet.
     */
    private void terminateLeftoverProcesses(long nowCentis, Deadlines deadlines) {
        commandEndCentis = Math.min(commandEndCentis, nowCentis);
        if (killLeftoversCentis == Long.MAX_VALUE
                && nowCentis - commandEndCentis >= PendingSignals.SETTLE_CENTIS) {
            watchdog.terminateJob();
            killLeftoversCentis = nowCentis + deadlines.killCentis() - deadlines.termCentis();
        }
    }

    private String whyLost(JobControl.State state) {
        CompletableFuture.anyOf(releaseRequest, loss)
                .completeOnTimeout("", REASON_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        return explain(
                releaseRequest.isDone() ? LossReason.FORCED : loss.getNow(LossReason.LEASE_RAN_OUT),
                state);
    }

    private String explain(LossReason reason, JobControl.State state) {
        String operatorReason = releaseRequest.getNow("");
        return switch (reason) {
            case FORCED ->
                    "an operator is force-releasing it"
                            + (operatorReason.isEmpty()
                                    ? ""
                                    : " with the reason " + PrintableText.quoted(operatorReason));
            case LEASE_RAN_OUT ->
                    switch (state) {
                        case RUNNING -> "its lease was not renewed in time";
                        case PAUSED -> "raft-lock run is paused";
                        case GONE -> "raft-lock run was killed";
                    };
            case SESSION_EXPIRED, SESSION_CLOSED, CLIENT_CLOSED -> "its session has ended";
            case MAX_HOLD_REACHED, NO_LONGER_HELD -> "its hold has ended";
        };
    }
}
