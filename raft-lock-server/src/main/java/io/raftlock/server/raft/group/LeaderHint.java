package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/**
 * The leader, as last reported by the engine. Written by the apply thread, read by any thread. It
 * is cached because a call to the engine could block while it connects to a peer that is down.
 */
final class LeaderHint {
    record Hint(String leaderId, long term) {}

    /** What the engine reported: the address of another member, or that this node leads. */
    private record Report(@Nullable Endpoint leader, boolean isSelf, long term) {}

    private final String nodeId;
    private final Function<Endpoint, String> memberAt;
    private volatile Report report = new Report(null, false, 0);

    /**
     * Creates a hint with no known leader.
     *
     * @param memberAt returns the id of the member with that Raft address, or an empty string.
     *     Called on each read, because a lagging node may learn of a new member after it has begun
     *     to follow it
     */
    LeaderHint(String nodeId, Function<Endpoint, String> memberAt) {
        this.nodeId = nodeId;
        this.memberAt = memberAt;
    }

    Hint now() {
        Report lastReport = report;
        if (lastReport.isSelf) {
            return new Hint(nodeId, lastReport.term);
        }
        return new Hint(
                lastReport.leader == null ? "" : memberAt.apply(lastReport.leader),
                lastReport.term);
    }

    void selfLeads(long term) {
        report = new Report(null, true, term);
    }

    void leads(PeerId leader, long term) {
        report = new Report(leader.getEndpoint(), false, term);
    }

    void nobodyLeads() {
        report = new Report(null, false, report.term);
    }
}
