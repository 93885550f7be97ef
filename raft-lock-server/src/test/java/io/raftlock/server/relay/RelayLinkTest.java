package io.raftlock.server.relay;

import static io.raftlock.protocol.ProtocolLimits.MAX_FRAME_BYTES;
import static io.raftlock.server.relay.RelayLink.CHUNK_BYTES;
import static io.raftlock.server.relay.RelayLink.FULL_WINDOW_BYTES;
import static io.raftlock.server.relay.RelayLink.MAX_SILENT_INTERVALS;
import static io.raftlock.server.relay.RelayLink.MAX_UNANSWERED_PINGS;
import static io.raftlock.server.relay.RelayLink.PING_INTERVAL_MILLIS;
import static io.raftlock.server.relay.RelayLink.SHORT_CHUNK_BYTES;
import static io.raftlock.server.relay.RelayLink.WINDOW_BYTES;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.wire.BufferBudget;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class RelayLinkTest {
    private static final int MAX_UNSENT_BYTES = 16 << 20;

    private final TestWires wires = new TestWires();
    private final Node follower = new Node(wires.dialer, true);
    private final Node leader = new Node(wires.acceptor, false);

    /** The size of each frame, in the order of arrival at either end. */
    private final List<Integer> arrivals = new ArrayList<>();

    private final class Node implements RelayLink.Owner {
        final RelayLink link;
        final List<StreamEnd> accepted = new ArrayList<>();
        long otherTerm;
        int arrivalsBeforeOtherTerm;
        boolean isClosed;

        Node(TestWires.End wire, boolean isDialer) {
            link = new RelayLink(wire, new BufferBudget(MAX_UNSENT_BYTES), isDialer, this);
            wire.listener = link;
        }

        @Override
        public RelayLink.Receiver opened(RelayLink.Stream stream, ByteBuf header) {
            StreamEnd end = new StreamEnd();
            end.stream = stream;
            accepted.add(end);
            return end;
        }

        @Override
        public void leads(long term) {
            otherTerm = term;
            arrivalsBeforeOtherTerm = arrivals.size();
        }

        @Override
        public void closed() {
            isClosed = true;
        }
    }

    private final class StreamEnd implements RelayLink.Receiver {
        final List<byte[]> frames = new ArrayList<>();
        RelayLink.Stream stream;
        int closings;
        boolean isFaulty;

        void write(byte[] frame) {
            stream.write(out -> out.writeInt(frame.length).writeBytes(frame));
        }

        void write(int count, int bytes) {
            IntStream.range(0, count).forEach(each -> write(new byte[bytes]));
        }

        @Override
        public void received(ByteBuf frame) {
            if (isFaulty) {
                throw new IllegalStateException("a bug");
            }
            arrivals.add(frame.readableBytes());
            frames.add(ByteBufUtil.getBytes(frame));
        }

        @Override
        public void allRead() {}

        @Override
        public void closed() {
            closings++;
        }
    }

    private record Pair(StreamEnd near, StreamEnd far) {}

    @BeforeEach
    void start() {
        follower.link.start();
        leader.link.start();
        wires.settle();
    }

    private StreamEnd open(int headerBytes) {
        StreamEnd near = new StreamEnd();
        near.stream = follower.link.open(new byte[headerBytes], near);
        return near;
    }

    private Pair connect() {
        StreamEnd near = open(1);
        exchange();
        return new Pair(near, leader.accepted.get(leader.accepted.size() - 1));
    }

    private void exchange() {
        follower.link.flush();
        leader.link.flush();
        wires.settle();
    }

    @Test
    void framesOfAnySizeArriveWholeAndInOrder() {
        Random random = new Random(1);
        Pair pair = connect();
        List<byte[]> frames = new ArrayList<>();
        // The first ones end a chunk at each place in the length of the next.
        int[] sizes = {CHUNK_BYTES - 5, CHUNK_BYTES - 5, CHUNK_BYTES - 5, 0, MAX_FRAME_BYTES, 1};
        IntStream.concat(IntStream.of(sizes), random.ints(50, 0, 3 * CHUNK_BYTES))
                .forEach(size -> frames.add(new byte[size]));
        frames.forEach(random::nextBytes);
        frames.forEach(pair.near()::write);
        frames.forEach(pair.far()::write);
        exchange();
        assertThat(pair.far().frames).containsExactlyElementsOf(frames);
        assertThat(pair.near().frames).containsExactlyElementsOf(frames);
    }

    @Test
    void aBackupDelaysASmallFrameByOneChunk() {
        Pair backup = connect();
        Pair holder = connect();
        backup.far().write(500, 2 * CHUNK_BYTES);
        holder.far().write(1, 10);
        exchange();
        assertThat(arrivals).hasSize(501).startsWith(10);
    }

    @Test
    void aFloodWaitsInItsOwnQueuesWhileTheWireIsBusy() {
        List<Pair> flood = Stream.generate(this::connect).limit(20).toList();
        Pair holder = connect();
        flood.forEach(pair -> pair.far().write(100, CHUNK_BYTES - Integer.BYTES));
        leader.link.flush();
        holder.far().write(1, 10);
        exchange();
        assertThat(arrivals.indexOf(10)).isBetween(0, WINDOW_BYTES / CHUNK_BYTES + flood.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCrowdDelaysASmallFrameByTheWindowOfTheLinkAndOneShortRound(boolean isRequests) {
        wires.dialer.isBuffered = true;
        wires.acceptor.isBuffered = true;
        Function<Pair, StreamEnd> sender = isRequests ? Pair::near : Pair::far;
        List<Pair> crowd = Stream.generate(this::connect).limit(1_000).toList();
        Pair holder = connect();
        crowd.forEach(pair -> sender.apply(pair).write(64, 128 - Integer.BYTES));
        (isRequests ? follower : leader).link.flush();
        sender.apply(holder).write(1, 10);
        exchange();

        assertThat(arrivals).hasSize(64_001);
        assertThat(arrivals.indexOf(10) * 128)
                .isBetween(
                        0,
                        (MAX_UNANSWERED_PINGS + 1) * WINDOW_BYTES
                                + crowd.size() * SHORT_CHUNK_BYTES);
    }

    @Test
    void aStreamHasOneSmallWindowUntilItIsTrusted() {
        Pair stranger = connect();
        Pair user = connect();
        user.far().stream.trust();
        exchange();
        wires.acceptor.isStalled = true;
        stranger.near().write(300, 1_020);
        user.near().write(300, 1_020);
        exchange();
        assertThat(stranger.far().frames).hasSize(CHUNK_BYTES / 1_024);
        assertThat(user.far().frames).hasSize(FULL_WINDOW_BYTES / 1_024);

        wires.acceptor.isStalled = false;
        exchange();
        assertThat(arrivals).hasSize(600);
    }

    @Test
    void aStreamClosesAfterItsQueuedFramesAndTellsEachEndOnce() {
        Pair pair = connect();
        pair.near().write(10, CHUNK_BYTES);
        pair.near().stream.close();
        pair.near().write(1, 1);
        wires.settle();
        assertThat(pair.far().frames).hasSize(10);
        assertThat(pair.far().closings).isOne();

        wires.dialer.close();
        wires.settle();
        assertThat(List.of(pair.near(), pair.far())).allMatch(end -> end.closings == 1);
    }

    @Test
    void anAbortedStreamSendsNothingMore() {
        Pair pair = connect();
        pair.near().write(1, 10);
        pair.near().stream.abort();
        StreamEnd unheardOf = open(1);
        unheardOf.stream.abort();
        wires.settle();
        assertThat(arrivals).isEmpty();
        assertThat(leader.accepted).containsExactly(pair.far());
        assertThat(List.of(pair.near(), pair.far(), unheardOf)).allMatch(end -> end.closings == 1);
    }

    @Test
    void aSpentBudgetClosesOnlyTheStreamThatIsStuck() {
        Pair hog = connect();
        Pair holder = connect();
        holder.far().write(1, 10);
        hog.far().write(MAX_UNSENT_BYTES / MAX_FRAME_BYTES + 1, MAX_FRAME_BYTES - Integer.BYTES);
        exchange();
        assertThat(arrivals).containsExactly(10);
        assertThat(hog.near().closings).isOne();
        assertThat(holder.near().closings).isZero();
    }

    @Test
    void theHeadersOfNewStreamsWaitForTheWireAndCountAsUnsent() {
        wires.dialer.isStalled = true;
        int fitting = MAX_UNSENT_BYTES / WINDOW_BYTES;
        List<StreamEnd> ends =
                Stream.generate(() -> open(WINDOW_BYTES)).limit(fitting + 3).toList();
        exchange();
        assertThat(wires.dialer.sentBytes).isLessThan(2L * WINDOW_BYTES);
        assertThat(ends).filteredOn(end -> end.closings == 1).hasSize(3);
    }

    @Test
    void aFrameThatCannotBeHandledClosesOnlyItsStream() {
        Pair faulty = connect();
        Pair tooLong = connect();
        Pair holder = connect();
        faulty.far().isFaulty = true;
        faulty.near().write(1, 1);
        tooLong.near().write(1, MAX_FRAME_BYTES + 1);
        holder.near().write(1, 10);
        exchange();
        assertThat(arrivals).containsExactly(10);
        assertThat(List.of(faulty, tooLong, holder))
                .map(pair -> pair.near().closings)
                .containsExactly(1, 1, 0);
    }

    @Test
    void aFrameThatCannotBeEncodedLeavesNoBytesBehind() {
        Pair pair = connect();
        pair.near().write(1, 1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> pair.near().stream.write(RelayLinkTest::failHalfWay));
        pair.near().write(1, 2);
        exchange();
        assertThat(arrivals).containsExactly(1, 2);
    }

    private static void failHalfWay(ByteBuf out) {
        List<Long> tooMany = Collections.nCopies(MAX_FRAME_BYTES / Long.BYTES, 1L);
        FramePipeline.writeFrame(
                new ResponseFrame(1, new Response.KeptAlive(0, List.of(), tooMany)), out);
    }

    @Test
    void theAnswersOfATermArriveBeforeItsEnd() {
        leader.link.announce(7);
        Pair pair = connect();
        assertThat(follower.otherTerm).isEqualTo(7);
        pair.far().write(1, 10);
        leader.link.announce(0);
        wires.settle();
        assertThat(follower.otherTerm).isZero();
        assertThat(follower.arrivalsBeforeOtherTerm).isOne();
    }

    @Test
    void anIdleLinkStaysOpenAndASilentOneClosesWithItsStreams() {
        Pair pair = connect();
        wires.advance(100 * PING_INTERVAL_MILLIS);
        wires.acceptor.isStalled = true;
        wires.advance(MAX_SILENT_INTERVALS * PING_INTERVAL_MILLIS);
        assertThat(wires.isClosed()).isFalse();

        wires.advance(PING_INTERVAL_MILLIS);
        assertThat(List.of(follower, leader)).allMatch(node -> node.isClosed);
        assertThat(List.of(pair.near(), pair.far())).allMatch(end -> end.closings == 1);
        assertThat(open(1).stream).isNull();
    }
}
