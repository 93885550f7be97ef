package io.raftlock.server.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A node's report on its own progress. It is sent in an extra field of each ping response.
 *
 * @param position the index of the last entry that the node has both synced and applied
 * @param delayMillis the longest recent delay in the node's work, such as syncing or applying
 *     entries
 * @param handovers the number of consecutive times that a slow leader has handed over leadership
 *     without the cluster recovering
 * @param isStalled whether the node has stopped making progress, or is too slow to serve clients
 * @param leaderId the leader according to the node's Raft engine, or empty
 * @param obstacle why the node cannot grant locks even though it is the leader, or empty
 */
public record PeerReport(
        boolean isLeader,
        long position,
        long delayMillis,
        int handovers,
        boolean isStalled,
        String leaderId,
        String obstacle,
        Condition condition) {
    private static final int REPORT_FIELD = 15;
    private static final int NUMBER_COUNT = 8;
    private static final int TEXT_COUNT = 2;

    /**
     * The rest of what decides whether a node is fit to lead.
     *
     * @param isReplaying whether the node has a long log to apply before it could serve
     * @param reach the ids of the voters that answer the node's {@link LinkProbes}, or empty if it
     *     is not probing
     */
    public record Condition(
            boolean isLowOnDisk, boolean isReplaying, Optional<Set<String>> reach) {}

    UnknownFieldSet encode() {
        UnknownFieldSet.Field.Builder field =
                UnknownFieldSet.Field.newBuilder()
                        .addVarint(isLeader ? 1 : 0)
                        .addVarint(position)
                        .addVarint(delayMillis)
                        .addVarint(handovers)
                        .addVarint(isStalled ? 1 : 0)
                        .addVarint(condition.isLowOnDisk() ? 1 : 0)
                        .addVarint(condition.isReplaying() ? 1 : 0)
                        .addVarint(condition.reach().isPresent() ? 1 : 0)
                        .addLengthDelimited(ByteString.copyFromUtf8(leaderId))
                        .addLengthDelimited(ByteString.copyFromUtf8(obstacle));
        condition
                .reach()
                .orElse(Set.of())
                .forEach(id -> field.addLengthDelimited(ByteString.copyFromUtf8(id)));
        return UnknownFieldSet.newBuilder().addField(REPORT_FIELD, field.build()).build();
    }

    static Optional<PeerReport> decode(UnknownFieldSet fields) {
        List<Long> numbers = fields.getField(REPORT_FIELD).getVarintList();
        List<ByteString> texts = fields.getField(REPORT_FIELD).getLengthDelimitedList();
        if (numbers.size() < NUMBER_COUNT || texts.size() < TEXT_COUNT) {
            return Optional.empty();
        }
        Set<String> reach =
                texts.stream()
                        .skip(TEXT_COUNT)
                        .map(ByteString::toStringUtf8)
                        .collect(Collectors.toSet());
        return Optional.of(
                new PeerReport(
                        numbers.get(0) != 0,
                        numbers.get(1),
                        numbers.get(2),
                        numbers.get(3).intValue(),
                        numbers.get(4) != 0,
                        texts.get(0).toStringUtf8(),
                        texts.get(1).toStringUtf8(),
                        new Condition(
                                numbers.get(5) != 0,
                                numbers.get(6) != 0,
                                numbers.get(7) != 0 ? Optional.of(reach) : Optional.empty())));
    }
}
