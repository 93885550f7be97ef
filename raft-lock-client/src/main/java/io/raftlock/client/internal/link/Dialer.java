package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.io.HostPort;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Decides when to open another connection, and to which address. A client that has no way to the
 * leader searches urgently. One that is served, but relayed or without a spare, dials in the
 * background, so that thousands of handshakes do not delay a failover. Owned by the loop.
 */
final class Dialer {
    private static final long FIRST_SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
    private static final long LONGEST_SEARCH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double PAUSE_GROWTH = 1.25;

    /**
     * Behind a load balancer, a leader whose followers do not relay is found only by chance. These
     * pauses allow about 64 attempts in five seconds, which all miss one of five nodes once in a
     * million times.
     */
    private static final long FIRST_REDIAL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final double REDIAL_PAUSE_GROWTH = 1.06;

    /** Pauses are drawn from the upper half, so this is at most one dial a minute. */
    private static final long LONGEST_BACKGROUND_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Alarm alarm;
    private final Endpoints endpoints;
    private final ConnectionPool pool;
    private final long silenceNanos;
    private final Backoff searchPauses;
    private final Backoff redialPauses;
    private final Backoff backgroundPauses;

    /** When each leader that is currently named was last dialed. */
    private final Map<HostPort, Long> leaderDialedNanos = new HashMap<>();

    /** The dial that the search gives a moment before it tries another address. */
    private @Nullable NodeConnection promisingDial;

    private @Nullable HostPort missedLeader;
    private long nextSearchNanos;
    private long redialFromNanos;
    private boolean isBackgroundPlanned;
    private long nextBackgroundNanos;

    Dialer(NodeConnection.Context context, ConnectionPool pool, RandomGenerator random) {
        this.pool = pool;
        alarm = context.alarm();
        endpoints = context.endpoints();
        silenceNanos = context.settings().silenceNanos();
        searchPauses =
                new Backoff(
                        FIRST_SEARCH_PAUSE_NANOS, LONGEST_SEARCH_PAUSE_NANOS, PAUSE_GROWTH, random);
        redialPauses =
                new Backoff(
                        FIRST_REDIAL_PAUSE_NANOS,
                        LONGEST_SEARCH_PAUSE_NANOS,
                        REDIAL_PAUSE_GROWTH,
                        random);
        backgroundPauses =
                new Backoff(
                        silenceNanos,
                        LONGEST_BACKGROUND_PAUSE_NANOS,
                        PAUSE_GROWTH * PAUSE_GROWTH,
                        random);
        nextSearchNanos = alarm.nowNanos();
        redialFromNanos = nextSearchNanos;
    }

    /**
     * Notes that a leader has stopped serving this client. An election is probably under way, and
     * any other answering node will announce its result. Until then, it names the former leader.
     */
    void lost(NodeConnection formerlyUsed) {
        long now = alarm.nowNanos();
        restartIfRested(now);
        Optional<NodeConnection> spare = pool.spare(formerlyUsed);
        long pauseNanos = searchPauses.nextNanos() + (spare.isPresent() ? silenceNanos / 3 : 0);
        if (now - nextSearchNanos > 0) {
            nextSearchNanos = now + pauseNanos;
        }
        HostPort leader = formerlyUsed.offer().leader();
        if (leader != null && spare.isPresent()) {
            // If that leader is alive, the spare relays to it.
            leaderDialedNanos.put(leader, now);
        }
        redialFromNanos = now + silenceNanos;
        missedLeader = spare.map(other -> other.offer().leader()).orElse(null);
    }

    /** Notes that the last spare has failed too, so that no node will announce a leader. */
    void lostSpare() {
        long soonNanos = alarm.nowNanos() + searchPauses.nextNanos();
        if (nextSearchNanos - soonNanos > 0) {
            nextSearchNanos = soonNanos;
        }
    }

    private void restartIfRested(long now) {
        if (now - nextSearchNanos > LeaderLink.DEAD_NANOS / 2) {
            searchPauses.reset();
            redialPauses.reset();
        }
    }

    /** Dials the reported leaders that have no connection. */
    void dialLeaders(@Nullable NodeConnection used) {
        List<HostPort> leaders = pool.namedLeaders();
        long now = alarm.nowNanos();
        leaderDialedNanos.values().removeIf(nanos -> now - nanos > silenceNanos);
        for (HostPort leader : leaders) {
            Long dialedNanos = leaderDialedNanos.get(leader);
            if (!pool.covers(leader)
                    && (!pool.isFull()
                            || endpoints.isConfigured(leader)
                            || !endpoints.isUnlikely(leader))
                    && (dialedNanos == null || alarm.hasPassed(dialedNanos + silenceNanos / 3))
                    && dialUrgently(leader, used)) {
                leaderDialedNanos.put(leader, now);
            }
        }
    }

    /**
     * Dials one more address, if the pause since the last has passed. While the used connection is
     * merely late, addresses that have failed are left to the background.
     */
    void search(@Nullable NodeConnection used) {
        boolean triesAll = used == null || used.isSilent();
        Optional<HostPort> balancer = balancerToRedial();
        NodeConnection promising = promisingDial;
        if ((promising != null && pool.dials().anyMatch(promising::equals) && !promising.isLate())
                || !alarm.hasPassed(nextSearchNanos)
                || !pool.hasRoom(used)) {
            return;
        }
        Predicate<HostPort> isWanted = each -> triesAll || !endpoints.hasProblem(each);
        List<HostPort> addresses =
                balancer.map(List::of).orElseGet(() -> endpoints.next(pool::covers, isWanted));
        if (addresses.isEmpty()) {
            return;
        }
        addresses.forEach(address -> dialUrgently(address, used));
        long now = alarm.nowNanos();
        restartIfRested(now);
        nextSearchNanos = now + (balancer.isPresent() ? redialPauses : searchPauses).nextNanos();
        alarm.ringBy(nextSearchNanos);
    }

    /** Returns a load balancer whose nodes name a leader that is probably alive. */
    private Optional<HostPort> balancerToRedial() {
        for (NodeConnection follower : pool.others(null).toList()) {
            HostPort leader = follower.offer().leader();
            if (leader != null
                    && !follower.isLate()
                    && !follower.offer().serves()
                    && endpoints.mayBeBehind(leader, follower.address)) {
                if (missedLeader != null && !pool.namedLeaders().contains(missedLeader)) {
                    redialFromNanos = alarm.nowNanos();
                    nextSearchNanos = redialFromNanos;
                    redialPauses.reset();
                    missedLeader = null;
                }
                missedLeader = missedLeader == null ? leader : missedLeader;
                return Optional.of(follower.address)
                        .filter(any -> alarm.hasPassed(redialFromNanos));
            }
        }
        return Optional.empty();
    }

    private boolean dialUrgently(HostPort address, @Nullable NodeConnection used) {
        boolean isPromising =
                endpoints.isFront(address)
                        || !(endpoints.hasProblem(address) || endpoints.isUnlikely(address));
        boolean hasDialed = pool.dial(address, used);
        if (hasDialed && isPromising) {
            promisingDial = pool.dials().reduce((older, newer) -> newer).orElse(null);
        }
        return hasDialed;
    }

    /** Makes the next background dial come soon, because something has changed. */
    void restartBackground() {
        backgroundPauses.reset();
        isBackgroundPlanned = false;
    }

    /** Dials the leader if the client is relayed, and another node if it lacks a spare. */
    void improve(NodeConnection used, boolean wantsSpare) {
        HostPort leader = used.offer().kind() == Offer.Kind.RELAYS ? used.offer().leader() : null;
        boolean lacksLeader = leader != null && !pool.covers(leader);
        boolean lacksSpare = wantsSpare && pool.spare(used).isEmpty();
        if (!isBackgroundPlanned) {
            nextBackgroundNanos = alarm.nowNanos();
        }
        if (!lacksLeader && !lacksSpare) {
            isBackgroundPlanned = false;
        } else if (alarm.hasPassed(nextBackgroundNanos)) {
            if (isBackgroundPlanned) {
                dialInBackground(used, lacksLeader ? leader : null, lacksSpare);
            }
            isBackgroundPlanned = true;
            nextBackgroundNanos = alarm.nowNanos() + backgroundPauses.nextNanos();
            alarm.ringBy(nextBackgroundNanos);
        }
    }

    private void dialInBackground(
            NodeConnection used, @Nullable HostPort leader, boolean lacksSpare) {
        if (leader != null) {
            dialUnlessDialing(leader, used);
            if (!lacksSpare && endpoints.isBalancer(used.address)) {
                // It may be the only way to the leader.
                dialUnlessDialing(used.address, used);
            }
        }
        if (lacksSpare && pool.dials().allMatch(dial -> endpoints.hasProblem(dial.address))) {
            endpoints
                    .next(pool::includes, any -> true)
                    .forEach(address -> pool.dial(address, used));
        }
    }

    private void dialUnlessDialing(HostPort address, NodeConnection used) {
        if (pool.dials().noneMatch(dial -> dial.address.equals(address))) {
            pool.dial(address, used);
        }
    }
}
