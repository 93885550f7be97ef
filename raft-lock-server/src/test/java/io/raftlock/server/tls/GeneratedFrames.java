package io.raftlock.server.tls;

import io.raftlock.harness.host.SourceTree;
import io.raftlock.server.raft.transport.RaftFrames;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Frames for property tests: samples of every kind with up to three defects, and noise. */
final class GeneratedFrames {
    private static final Path GOLDEN =
            SourceTree.file("raft-lock-client/src/test/resources/golden/frames.properties");

    private GeneratedFrames() {}

    private enum Change {
        FLIP,
        REPLACE,
        EXTREME,
        INSERT,
        DELETE,
        CUT
    }

    private record Defect(Change change, int position, byte value) {
        byte[] in(byte[] frame) {
            if (frame.length == 0) {
                return frame;
            }
            int at = position % frame.length;
            return switch (change) {
                case FLIP -> splice(frame, at, 1, (byte) (frame[at] ^ 1 << (value & 7)));
                case REPLACE -> splice(frame, at, 1, value);
                case EXTREME ->
                        splice(
                                frame,
                                at,
                                4,
                                value < 0 ? -1 : Byte.MAX_VALUE,
                                (byte) -1,
                                (byte) -1,
                                (byte) -1);
                case INSERT -> splice(frame, at, 0, value);
                case DELETE -> splice(frame, at, 1);
                case CUT -> Arrays.copyOf(frame, at);
            };
        }
    }

    private static byte[] splice(byte[] frame, int at, int removed, byte... added) {
        int rest = Math.max(0, frame.length - at - removed);
        return ByteBuffer.allocate(at + added.length + rest)
                .put(frame, 0, at)
                .put(added)
                .put(frame, frame.length - rest, rest)
                .array();
    }

    static Arbitrary<byte[]> from(List<byte[]> samples) {
        Arbitrary<Defect> defects =
                Combinators.combine(
                                Arbitraries.of(Change.class),
                                Arbitraries.integers()
                                        .between(0, 1 << 16)
                                        .withDistribution(RandomDistribution.uniform()),
                                Arbitraries.bytes())
                        .as(Defect::new);
        Arbitrary<byte[]> damaged =
                Combinators.combine(Arbitraries.of(samples), defects.list().ofMaxSize(3))
                        .as(GeneratedFrames::damage);
        return Arbitraries.frequencyOf(
                Tuple.of(30, damaged),
                Tuple.of(1, Arbitraries.bytes().array(byte[].class).ofMaxSize(100)));
    }

    private static byte[] damage(byte[] sample, List<Defect> defects) {
        byte[] frame = sample;
        for (Defect defect : defects) {
            frame = defect.in(frame);
        }
        return frame;
    }

    /**
     * Returns frames of the clients' protocol, without their length.
     *
     * @param direction "request" or "response"
     */
    static Arbitrary<byte[]> ofClients(String direction) throws IOException {
        return from(
                Files.readAllLines(GOLDEN).stream()
                        .filter(line -> line.startsWith(direction))
                        .map(
                                line ->
                                        HexFormat.of()
                                                .parseHex(
                                                        line.substring(line.indexOf('=') + 1)
                                                                .strip()))
                        .toList());
    }

    static Arbitrary<byte[]> ofNodes() {
        Arbitrary<byte[]> frames = from(RaftFrames.samples());
        return Arbitraries.frequencyOf(
                Tuple.of(9, frames.map(RaftFrames::withChecksum)), Tuple.of(1, frames));
    }
}
