package io.raftlock.server.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import java.util.List;
import java.util.Optional;

/**
 * A node's report on its own progress. It is sent in an extra field of each ping response; older
 * versions ignore that field.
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
        String obstacle) {
    private static final int REPORT_FIELD = 15;
    private static final int NUMBER_COUNT = 5;
    private static final int TEXT_COUNT = 2;

    UnknownFieldSet encode() {
        UnknownFieldSet.Field field =
                UnknownFieldSet.Field.newBuilder()
                        .addVarint(isLeader ? 1 : 0)
                        .addVarint(position)
                        .addVarint(delayMillis)
                        .addVarint(handovers)
                        .addVarint(isStalled ? 1 : 0)
                        .addLengthDelimited(ByteString.copyFromUtf8(leaderId))
                        .addLengthDelimited(ByteString.copyFromUtf8(obstacle))
                        .build();
        return UnknownFieldSet.newBuilder().addField(REPORT_FIELD, field).build();
    }

    static Optional<PeerReport> decode(UnknownFieldSet fields) {
        List<Long> numbers = fields.getField(REPORT_FIELD).getVarintList();
        List<ByteString> texts = fields.getField(REPORT_FIELD).getLengthDelimitedList();
        if (numbers.size() < NUMBER_COUNT || texts.size() < TEXT_COUNT) {
            return Optional.empty();
        }
        return Optional.of(
                new PeerReport(
                        numbers.get(0) != 0,
                        numbers.get(1),
                        numbers.get(2),
                        numbers.get(3).intValue(),
                        numbers.get(4) != 0,
                        texts.get(0).toStringUtf8(),
                        texts.get(1).toStringUtf8()));
    }
}
