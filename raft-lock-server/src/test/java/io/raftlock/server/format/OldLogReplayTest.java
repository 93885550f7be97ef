package io.raftlock.server.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.lock.LockStateMachine;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * Old logs replay to the states that their release made of them. Each line of a file has a random
 * entry and the digest after it, as the last release with that format computed it.
 */
class OldLogReplayTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "format-5-a",
                "format-5-b",
                "format-6-a",
                "format-6-b",
                "format-7-a",
                "format-7-b"
            })
    void everyEntryLeadsToTheSameDigest(String log) throws IOException {
        List<String> lines;
        try (InputStream in =
                new GZIPInputStream(
                        OldLogReplayTest.class.getResourceAsStream(
                                "/golden/replay/" + log + ".txt.gz"))) {
            lines = new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
        }
        assertThat(lines).hasSize(500);
        LockStateMachine machine = new LockStateMachine();
        for (String line : lines) {
            int space = line.indexOf(' ');
            ByteBuffer entry = ByteBuffer.wrap(HexFormat.of().parseHex(line, 0, space));
            machine.apply(machine.appliedIndex() + 1, EntryCodec.decode(entry, Formats.NEWEST));
            assertThat(StateDigest.of(machine.snapshot()))
                    .as("after entry %d", machine.appliedIndex())
                    .isEqualTo(line.substring(space + 1));
        }
    }
}
