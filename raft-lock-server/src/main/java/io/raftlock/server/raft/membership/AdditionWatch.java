package io.raftlock.server.raft.membership;

import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.transport.Replication;
import io.raftlock.server.raft.transport.ReplicationTrace;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Watches the {@link JoinProgress} of the members that this node, as the leader, is adding. Owned
 * by the {@link MembershipChanger} thread.
 */
final class AdditionWatch {
    private final Replication replication;
    private final Map<String, JoinProgress> joins = new HashMap<>();

    AdditionWatch(Replication replication) {
        this.replication = replication;
    }

    /**
     * Checks the given members, and forgets all others.
     *
     * @param waitReason returns why the leader does not replicate to the member with this id
     */
    void check(
            List<MemberRecord> members,
            Function<String, Optional<String>> waitReason,
            long nowNanos) {
        joins.keySet().retainAll(members.stream().map(MemberRecord::id).toList());
        for (MemberRecord member : members) {
            ReplicationTrace trace = replication.traceOf(Peers.endpoint(member.raftAddress()));
            joins.computeIfAbsent(member.id(), id -> new JoinProgress(id, nowNanos))
                    .check(
                            trace.acknowledgedIndex(),
                            () ->
                                    waitReason
                                            .apply(member.id())
                                            .or(() -> trace.obstacle(nowNanos))
                                            .orElse("no connection to " + member.raftAddress()),
                            nowNanos);
        }
    }

    void clear() {
        joins.clear();
    }
}
