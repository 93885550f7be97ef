package io.raftlock.client.internal.session;

import io.raftlock.client.LockDetails;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LockUser;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.DescribeCalls;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.OneLine;
import io.raftlock.protocol.SessionId;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Warns once of each wait for a lock that takes long, and names the holder. Of several waits for
 * one lock that are found at the same time, it warns of the first. Owned by the loop.
 */
final class LongWaits {
    private static final ClientLog LOG = new ClientLog(LongWaits.class);

    /** Per check; the next one warns of the others. */
    private static final int MAX_WARNINGS = 10;

    private final Loop loop;
    private final long thresholdNanos;
    private final DescribeCalls describeCalls;

    LongWaits(Loop loop, Duration threshold, DescribeCalls describeCalls) {
        this.describeCalls = describeCalls;
        this.loop = loop;
        this.thresholdNanos = Durations.nanos(threshold);
    }

    /**
     * @param calls of the session that wait
     */
    void check(SessionId session, List<AcquireCall> calls) {
        long now = loop.nanoTime();
        Set<LockName> asked = new HashSet<>();
        for (AcquireCall call : calls) {
            if (call.isLongWait(now, thresholdNanos)
                    && (asked.size() < MAX_WARNINGS || asked.contains(call.name()))) {
                call.markWarned();
                if (asked.add(call.name())) {
                    long ahead = calls.stream().filter(call::isBehind).count();
                    new LongWait(call, ahead, session).askForDetails();
                }
            }
        }
    }

    /** One wait, of which nobody has been warned yet. */
    private final class LongWait {
        private final AcquireCall call;
        private final long ownAhead;
        private final SessionId session;

        private final CallPromise<Optional<LockDetails>> details =
                CallPromise.withCallback(() -> answered(this::detailsKnown));
        private final CallPromise<Optional<LockInfo>> holder =
                CallPromise.withCallback(() -> answered(this::holderKnown));

        /**
         * @param ownAhead how many calls of this client wait for the lock and came earlier
         */
        LongWait(AcquireCall call, long ownAhead, SessionId session) {
            this.call = call;
            this.ownAhead = ownAhead;
            this.session = session;
        }

        void askForDetails() {
            describeCalls.start(DescribeCalls.details(call.name(), details));
        }

        private void answered(Runnable step) {
            try {
                step.run();
            } catch (RuntimeException failure) {
                LOG.debug("could not ask for the holder of \"{}\"", call.name(), failure);
            }
        }

        private void detailsKnown() {
            try {
                details.get().ifPresent(lock -> warn(place(lock) + "; " + holders(lock)));
            } catch (LockRefusedException tooOld) {
                describeCalls.start(DescribeCalls.holder(call.name(), holder));
            }
        }

        private void holderKnown() {
            holder.get().ifPresent(lock -> warn("; held by " + client(lock)));
        }

        private void warn(String why) {
            if (!call.promise().isSettled()) {
                long waited = loop.nanoTime() - call.queuedNanos();
                LOG.warn(
                        "still waiting for the lock \"{}\" after {} s{}",
                        OneLine.of(call.name().toString()),
                        TimeUnit.NANOSECONDS.toSeconds(waited),
                        OneLine.of(why));
            }
        }

        /** The answer names the first waiters alone. */
        private String place(LockDetails lock) {
            if (!call.wasSent()) {
                return ", in this client's local queue";
            }
            return IntStream.range(0, lock.waiters().size())
                    .filter(at -> lock.waiters().get(at).session().equals(Optional.of(session)))
                    .skip(ownAhead)
                    .mapToObj(at -> ", at place %d of %d".formatted(at + 1, lock.waiterCount()))
                    .findFirst()
                    .orElse(", as one of " + lock.waiterCount());
        }

        private String holders(LockDetails lock) {
            if (lock.holders().isEmpty()) {
                return "nobody holds it";
            }
            LockUser first = lock.holders().get(0);
            String time =
                    first.heldFor().map(held -> " for %d s".formatted(held.toSeconds())).orElse("");
            String others =
                    lock.holderCount() == 1
                            ? ""
                            : ", and by %d more".formatted(lock.holderCount() - 1);
            return "held" + time + " by " + client(first) + others;
        }

        private String client(LockUser user) {
            return user.session()
                    .map(of -> client(of, user.clientName(), user.clientHost(), user.clientPid()))
                    .orElse("nobody: its minHold is not over, or it was detached");
        }

        private String client(LockInfo lock) {
            return client(lock.session(), lock.clientName(), lock.clientHost(), lock.clientPid());
        }

        private String client(SessionId of, String name, String host, long pid) {
            return "%s on %s, pid %d%s"
                    .formatted(
                            name.isEmpty() ? "a client" : "\"" + name + "\"",
                            host,
                            pid,
                            of.equals(session) ? " (this client)" : "");
        }
    }
}
