package io.raftlock.server.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import java.util.List;
import java.util.Optional;

/**
 * A node's report on its own progress. It travels in a field of the response to a ping, which older
 * versions ignore.
 *
 * @param position the last entry that the node has both synced and applied
 * @param delayMillis the longest time for which its work has recently been pending
 * @param handovers how many leaders in a row have yielded leadership without the cluster recovering
 * @param isStalled whether its work has stopped, or is too slow to be of use
 * @param leaderId the leader that its engine knows, or empty
 * @param obstacle why it cannot grant locks although it leads, or empty
 */
public record PeerReport(
        boolean isLeader,
        long position,
        long delayMillis,
        int handovers,
        boolean isStalled,
        String leaderId,
        String obstacle) {
    private static final int FIELD = 15;
    private static final int NUMBERS = 5;
    private static final int TEXTS = 2;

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
        return UnknownFieldSet.newBuilder().addField(FIELD, field).build();
    }

    static Optional<PeerReport> decode(UnknownFieldSet fields) {
        List<Long> numbers = fields.getField(FIELD).getVarintList();
        List<ByteString> texts = fields.getField(FIELD).getLengthDelimitedList();
        if (numbers.size() < NUMBERS || texts.size() < TEXTS) {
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
