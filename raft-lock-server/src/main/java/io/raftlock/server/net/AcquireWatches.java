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

/** The table of {@link UncollectedAcquires}, by session and by deadline. Guarded by its owner. */
final class AcquireWatches {
    record AcquireId(SessionId session, long number) {
        static final Comparator<AcquireId> ORDER =
                Comparator.comparing(AcquireId::session).thenComparingLong(AcquireId::number);
    }

    /** What a caller can know of the grant. */
    enum Visibility {
        UNREPORTED,
        MAYBE_REPORTED,
        HIDDEN
    }

    /** One acquire. */
    static final class Watch {
        final AcquireId key;
        Visibility visibility;

        /** Whether it keeps its place for a while after its caller has left. */
        boolean hasGrace = true;

        /** The gateways at which a caller waits: several while a repeat overlaps an attempt. */
        private final List<ClientConnection> gateways = new ArrayList<>(1);

        private long deadlineNanos;

        private Watch(AcquireId key, Visibility visibility) {
            this.key = key;
            this.visibility = visibility;
        }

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
            gateways.removeIf(each -> each.isClosed() || !each.speaksFor(key.session));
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

    /** Returns the watch, which is new if there was none. A new one needs a deadline. */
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

    void removeIf(Predicate<Watch> isOver) {
        byKey.values().removeIf(isOver);
        byDeadline.removeIf(isOver);
    }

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
