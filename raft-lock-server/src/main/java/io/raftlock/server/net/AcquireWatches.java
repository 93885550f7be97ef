package io.raftlock.server.net;

import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The HTTP acquires that the leader watches in order to cancel them if their callers go away,
 * indexed by session and by cancellation deadline. Guarded by the monitor of the owning {@link
 * UncollectedAcquires}.
 */
final class AcquireWatches {
    record AcquireId(SessionId session, long number) {
        static final Comparator<AcquireId> ORDER =
                Comparator.comparing(AcquireId::session).thenComparingLong(AcquireId::number);
    }

    /** Whether a caller may have seen the grant. */
    enum Visibility {
        /** This leader saw the acquire waiting, and has not reported a grant in a keep-alive. */
        UNREPORTED,
        /** A caller may have been told of the grant. */
        MAYBE_REPORTED,
        /** The acquire is being cancelled, so keep-alives report it as waiting even if granted. */
        HIDDEN
    }

    /** A tracked acquire. */
    static final class Watch {
        final AcquireId key;
        Visibility visibility;

        /**
         * Whether the acquire is kept for the reconnect grace period after its caller disconnects,
         * so that a retry can resume it.
         */
        boolean hasReconnectGrace = true;

        /**
         * The connections of the HTTP gateways at which a caller is waiting for this acquire. There
         * can be several while a retry overlaps an earlier attempt.
         */
        private final List<ClientConnection> gateways = new ArrayList<>(1);

        private long deadlineNanos;

        private Watch(AcquireId key, Visibility visibility) {
            this.key = key;
            this.visibility = visibility;
        }

        /**
         * Records that a caller is waiting at the gateway. If there are more gateways than a
         * cluster can have members, the least recently recorded one is dropped.
         */
        void callerWaitsAt(ClientConnection gateway) {
            gateways.remove(gateway);
            gateways.add(gateway);
            if (gateways.size() > ProtocolLimits.MAX_MEMBERS) {
                gateways.remove(0);
            }
        }

        void callerLeft(ClientConnection gateway) {
            gateways.remove(gateway);
        }

        List<ClientConnection> gateways() {
            gateways.removeIf(each -> each.isClosed() || !each.isAttachedTo(key.session));
            return List.copyOf(gateways);
        }

        private int compareDeadlines(Watch other) {
            int order = Long.signum(deadlineNanos - other.deadlineNanos);
            return order != 0 ? order : AcquireId.ORDER.compare(key, other.key);
        }
    }

    private final TreeMap<AcquireId, Watch> byKey = new TreeMap<>(AcquireId.ORDER);
    private final TreeSet<Watch> byDeadline = new TreeSet<>(Watch::compareDeadlines);

    @Nullable Watch find(AcquireId key) {
        return byKey.get(key);
    }

    /**
     * Returns the watch for the key, creating it if absent. A new watch must then be passed to
     * {@link #setDeadline}.
     */
    Watch add(AcquireId key, Visibility visibility) {
        return byKey.computeIfAbsent(key, any -> new Watch(key, visibility));
    }

    void setDeadline(Watch watch, long nanos) {
        byDeadline.remove(watch);
        watch.deadlineNanos = nanos;
        byDeadline.add(watch);
    }

    void remove(AcquireId key) {
        Watch watch = byKey.remove(key);
        if (watch != null) {
            byDeadline.remove(watch);
        }
    }

    void removeIf(Predicate<Watch> filter) {
        byKey.values().removeIf(filter);
        byDeadline.removeIf(filter);
    }

    /** Returns the most overdue watch, or null if no deadline has passed. */
    @Nullable Watch firstDue(long nowNanos) {
        return byDeadline.isEmpty() || nowNanos - byDeadline.first().deadlineNanos < 0
                ? null
                : byDeadline.first();
    }

    Collection<Watch> of(SessionId session) {
        return byKey.subMap(new AcquireId(session, 0), new AcquireId(session, Long.MAX_VALUE))
                .values();
    }

    int size() {
        return byKey.size();
    }
}
