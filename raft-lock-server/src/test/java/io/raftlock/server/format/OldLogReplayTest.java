package io.raftlock.server.format;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.LockStateMachine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * Old logs replay to the states that their release made of them. Each line of a file has an entry
 * and the digest after it, as a release with that format computed it. Together, the logs depend on
 * every method of {@code Rules}.
 *
 * <p>The entries are random, except in the {@code rules} and {@code endings} logs and the restored
 * one, which reach the rules that chance misses. One of these rules changes no state, so {@code
 * format-5-rules} also counts each entry's notices.
 */
class OldLogReplayTest {
    @ParameterizedTest
    @CsvSource({
        "format-2-a, 500",
        "format-5-a, 500",
        "format-5-b, 500",
        "format-5-rules, 70",
        "format-6-a, 500",
        "format-6-b, 500",
        "format-7-a, 500",
        "format-7-b, 500",
        "format-8-a, 500", // By 0.4.0. Begins in format 7.
        "format-8-b, 500", // By 0.5.0, like the next.
        "format-8-late-raise, 500", // Begins in format 1, as every new cluster does.
        "format-9-rules, 17", // By 0.5.0 until the format rises.
        "format-9-endings, 32", // By 0.6.0.
        "format-10-rules, 41" // Begins in format 9.
    })
    void everyEntryLeadsToTheSameDigest(String log, int entries) throws IOException {
        replay(new LockStateMachine(), "replay/" + log, entries);
    }

    /** No log can lead from the empty state to a restored one, so this one has a snapshot. */
    @Test
    void theLogOfARestoredClusterLeadsToTheSameDigests() throws Exception {
        try (InputStream snapshot = golden("restored/format-5.snapshot")) {
            replay(
                    new LockStateMachine(SnapshotCodec.read(snapshot, Formats.NEWEST)),
                    "restored/format-5",
                    8);
        }
    }

    private static void replay(LockStateMachine machine, String log, int entries)
            throws IOException {
        List<String> lines;
        try (InputStream in = new GZIPInputStream(golden(log + ".txt.gz"))) {
            lines = new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
        }
        assertThat(lines).hasSize(entries);
        for (String line : lines) {
            String[] columns = line.split(" ", -1);
            ByteBuffer entry = ByteBuffer.wrap(HexFormat.of().parseHex(columns[0]));
            long index = machine.appliedIndex() + 1;
            Applied applied = machine.apply(index, EntryCodec.decode(entry, Formats.NEWEST));
            assertThat(StateDigest.of(machine.snapshot()))
                    .as("after entry %d", index)
                    .isEqualTo(columns[1]);
            if (columns.length > 2) {
                assertThat(countNotices(applied))
                        .as("notices of entry %d", index)
                        .isEqualTo(columns[2]);
            }
        }
    }

    private static String countNotices(Applied applied) {
        if (applied.notices().isEmpty()) {
            return "-";
        }
        return applied.notices().stream()
                .collect(groupingBy(notice -> notice.kind().name(), counting()))
                .entrySet()
                .stream()
                .map(count -> count.getKey() + "=" + count.getValue())
                .sorted()
                .collect(joining(","));
    }

    private static InputStream golden(String file) {
        return OldLogReplayTest.class.getResourceAsStream("/golden/" + file);
    }
}
