package io.raftlock.client.internal.session;

import io.raftlock.client.LockDetails;
import io.raftlock.client.LockUser;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.DescribeCalls;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Logs one warning for each long wait, naming the lock's holder. If a check finds several long
 * waits for one lock, only the first is logged. Owned by the loop.
 */
final class LongWaits {
    private static final ClientLog LOG = new ClientLog(LongWaits.class);

    /** The limit on warnings per check. The rest are left for the next check. */
    private static final int MAX_WARNINGS = 10;

    /** The most calls that are looked at per keep-alive period, on average. */
    private static final int CALLS_PER_PERIOD = 2_000;

    private final Loop loop;
    private final long thresholdNanos;
    private final DescribeCalls describeCalls;
    private int periodsToSkip;

    LongWaits(Loop loop, Duration threshold, DescribeCalls describeCalls) {
        this.describeCalls = describeCalls;
        this.loop = loop;
        this.thresholdNanos = Durations.nanos(threshold);
    }

    /**
     * Warns about any new long waits. Called once per keep-alive period. A check looks at every
     * waiting call, so the more there are, the more periods pass until the next one.
     */
    void check(SessionId session, Supplier<List<AcquireCall>> waitingCalls) {
        if (periodsToSkip > 0) {
            periodsToSkip--;
            return;
        }
        List<AcquireCall> calls = waitingCalls.get();
        periodsToSkip = calls.size() / CALLS_PER_PERIOD;
        long now = loop.nanoTime();
        Set<LockName> queriedLocks = new HashSet<>();
        for (AcquireCall call : calls) {
            if (call.isLongWait(now, thresholdNanos)
                    && (queriedLocks.size() < MAX_WARNINGS || queriedLocks.contains(call.name()))) {
                call.markWarned();
                if (queriedLocks.add(call.name())) {
                    long localCallsAhead = calls.stream().filter(call::isBehind).count();
                    new LongWait(call, localCallsAhead, session).askForDetails();
                }
            }
        }
    }

    /** A long wait whose warning has yet to be logged. */
    private final class LongWait {
        private final AcquireCall call;
        private final long localCallsAhead;
        private final SessionId session;

        /**
         * Creates the pending warning for a call.
         *
         * @param localCallsAhead the number of this client's calls that are ahead in the queue
         */
        LongWait(AcquireCall call, long localCallsAhead, SessionId session) {
            this.call = call;
            this.localCallsAhead = localCallsAhead;
            this.session = session;
        }

        void askForDetails() {
            describeCalls.start(
                    DescribeCalls.details(call.name(), CallPromise.withCallback(this::onDetails)));
        }

        private void onDetails(CallPromise<Optional<LockDetails>> details) {
            try {
                details.get()
                        .ifPresent(
                                lock ->
                                        warn(
                                                describePosition(lock)
                                                        + "; "
                                                        + describeHolders(lock)));
            } catch (RuntimeException failure) {
                LOG.debug("could not ask for the holder of \"{}\"", call.name(), failure);
            }
        }

        private void warn(String suffix) {
            if (!call.promise().isSettled()) {
                long waitedNanos = loop.nanoTime() - call.queuedNanos();
                LOG.warn(
                        "still waiting for the lock \"{}\" after {} s{}",
                        call.name(),
                        TimeUnit.NANOSECONDS.toSeconds(waitedNanos),
                        suffix);
            }
        }

        /**
         * Describes the call's queue position, if known. The response lists only the first waiters.
         */
        private String describePosition(LockDetails lock) {
            if (!call.wasSent()) {
                return ", in this client's local queue";
            }
            return IntStream.range(0, lock.waiters().size())
                    .filter(
                            index ->
                                    lock.waiters()
                                            .get(index)
                                            .session()
                                            .equals(Optional.of(session)))
                    .skip(localCallsAhead)
                    .mapToObj(
                            index -> ", at place %s of %s".formatted(index + 1, lock.waiterCount()))
                    .findFirst()
                    .orElse(", as one of " + lock.waiterCount());
        }

        private String describeHolders(LockDetails lock) {
            if (lock.holders().isEmpty()) {
                return "nobody holds it";
            }
            LockUser first = lock.holders().get(0);
            String time =
                    first.heldFor()
                            .map(duration -> " for %s s".formatted(duration.toSeconds()))
                            .orElse("");
            String others =
                    lock.holderCount() == 1
                            ? ""
                            : ", and by %s more".formatted(lock.holderCount() - 1);
            return "held" + time + " by " + describeClient(first) + others;
        }

        private String describeClient(LockUser user) {
            if (user.session().isEmpty()) {
                return "nobody: its minHold is not over, or it was detached";
            }
            return "%s on %s, pid %s%s"
                    .formatted(
                            user.clientName().isEmpty()
                                    ? "a client"
                                    : "\"" + user.clientName() + "\"",
                            user.clientHost(),
                            user.clientPid(),
                            user.session().get().equals(session) ? " (this client)" : "");
        }
    }
}
