package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/**
 * The leader, as last reported by the engine. Written by the apply thread, read by any thread. The
 * leader is cached because asking the engine could block while the engine connects to a peer that
 * is down.
 */
final class LeaderHint {
    /** The leader's id, or an empty string if no leader is known, and the last reported term. */
    record Hint(String leaderId, long term) {}

    /** What the engine reported: the address of another member, or that this node leads. */
    private record Report(@Nullable Endpoint leader, boolean isSelf, long term) {}

    private final String nodeId;
    private final Function<Endpoint, String> memberIdAt;
    private volatile Report report = new Report(null, false, 0);

    /**
     * Creates a hint with no known leader.
     *
     * @param memberIdAt returns the id of the member with that Raft address, or an empty string.
     *     Called on each read, because a lagging node may start following a newly added member
     *     before learning that member's id
     */
    LeaderHint(String nodeId, Function<Endpoint, String> memberIdAt) {
        this.nodeId = nodeId;
        this.memberIdAt = memberIdAt;
    }

    Hint current() {
        Report lastReport = report;
        if (lastReport.isSelf) {
            return new Hint(nodeId, lastReport.term);
        }
        return new Hint(
                lastReport.leader == null ? "" : memberIdAt.apply(lastReport.leader),
                lastReport.term);
    }

    void setSelfAsLeader(long term) {
        report = new Report(null, true, term);
    }

    void setLeader(PeerId leader, long term) {
        report = new Report(leader.getEndpoint(), false, term);
    }

    void clearLeader() {
        report = new Report(null, false, report.term);
    }
}
