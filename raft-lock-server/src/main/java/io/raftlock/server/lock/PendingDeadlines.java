package io.raftlock.server.lock;

import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The forced releases and ending sessions that wait for a holder's lease, and have no deadline yet.
 * Owned by the state machine.
 *
 * <p>Until a leader has applied the operator's entry, it renews the lease without telling the
 * holder, however long the commit takes. That entry's timestamp therefore says nothing about when
 * the lease ends. Whoever leads once it is applied proposes {@link Command.StartDeadlines}. All
 * renewals without the notice precede that command's timestamp, so one TTL later the holder has
 * either heard or lost its lease.
 *
 * <p>This is only an index of the {@link Recall}s and {@link Ending}s, and may list some that are
 * gone.
 */
final class PendingDeadlines {

    /** In place of a request number: the deadline is that of the whole session. */
    static final long WHOLE_SESSION = 0;

    /** The session, and the request number of its hold or {@link #WHOLE_SESSION}. */
    record Pending(long noticeIndex, SessionId session, long number) {}

    private final NavigableMap<Long, List<Pending>> byNoticeIndex = new TreeMap<>();

    void add(long noticeIndex, SessionId session, long number) {
        byNoticeIndex
                .computeIfAbsent(noticeIndex, _ -> new ArrayList<>())
                .add(new Pending(noticeIndex, session, number));
    }

    /** Adds those of a session from a snapshot. */
    void restore(SessionRecord session) {
        Ending ending = session.ending();
        if (ending != null && ending.noticeIndex() != 0) {
            add(ending.noticeIndex(), session.id(), WHOLE_SESSION);
        }
        for (Recall recall : session.recalls()) {
            if (recall.isDeadlinePending()) {
                add(recall.noticeIndex(), session.id(), recall.number());
            }
        }
    }

    boolean isEmpty() {
        return byNoticeIndex.isEmpty();
    }

    /** Removes and returns those whose notice is in this entry or an earlier one. */
    List<Pending> takeUpTo(long index) {
        NavigableMap<Long, List<Pending>> seen = byNoticeIndex.headMap(index, true);
        List<Pending> taken = seen.values().stream().flatMap(List::stream).toList();
        seen.clear();
        return taken;
    }
}
