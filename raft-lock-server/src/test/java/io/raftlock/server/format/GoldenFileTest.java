package io.raftlock.server.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Ending;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Operator;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * The bytes on disk do not change: the golden files were written by earlier versions. Run with
 * -Dgolden.write=true to add files for a new kind. A file that has to change means a broken
 * upgrade.
 */
class GoldenFileTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/golden/format");

    @ParameterizedTest
    @EnumSource(Command.Kind.class)
    void everyCommandHasItsBytes(Command.Kind kind) throws IOException {
        assertHasItsBytes("command-" + kind, Samples.command(kind));
    }

    @Test
    void aProxyHasItsBytes() throws IOException, DamagedSnapshotException {
        assertHasItsBytes("command-proxy", Samples.proxy());
        assertHasItsBytes("snapshot-6-proxies", Samples.withProxies());
    }

    @Test
    void aNestedAcquireHasItsBytes() throws IOException, DamagedSnapshotException {
        assertHasItsBytes("snapshot-7", Samples.withNesting());
    }

    @Test
    void discardedAnswersHaveTheirBytes() throws IOException, DamagedSnapshotException {
        assertHasItsBytes("snapshot-8", Samples.withDiscardedAnswers());
    }

    @Test
    void countsAndReceiptsHaveTheirBytes() throws IOException, DamagedSnapshotException {
        assertHasItsBytes("snapshot-8-counts", Samples.withCountAndReceipt());
        assertHasItsBytes("entry-transact-counts", Samples.withCounts());
    }

    @Test
    void theSafeDefaultsHaveTheirBytes() throws IOException, DamagedSnapshotException {
        assertHasItsBytes("snapshot-9", Samples.withSafeDefaults());
    }

    @Test
    void ticketsAndTheFloorHaveTheirBytes() throws IOException, DamagedSnapshotException {
        LockStateMachine machine =
                new LockStateMachine(Snapshot.empty(Snapshot.SAFE_DEFAULTS_FORMAT));
        Command open =
                new Command.OpenSession(
                        new SessionSecret(1, 2), 1_000, new ClientMetadata("c", "host", 1));
        SessionId session =
                ((Outcome.SessionOpened)
                                machine.apply(1, new Entry(5, List.of(open))).outcomes().get(0))
                        .session();
        Command holder = markedAcquire(session, 1);
        machine.apply(2, new Entry(5, List.of(holder, markedAcquire(session, 2))));

        assertThat(machine.snapshot().locks().get(0).floor()).isEqualTo(2 << 12);
        assertHasItsBytes("command-marked", holder);
        assertHasItsBytes("snapshot-9-tickets", machine.snapshot());
    }

    @Test
    void endingsAndPendingDeadlinesHaveTheirBytes() throws IOException, DamagedSnapshotException {
        LockStateMachine machine = new LockStateMachine(Snapshot.empty(Snapshot.ENDINGS_FORMAT));
        ClientMetadata client = new ClientMetadata("c", "host", 1);
        machine.apply(
                1,
                new Entry(
                        5,
                        List.of(new Command.OpenSession(new SessionSecret(1, 2), 1_000, client))));
        SessionId session = machine.snapshot().sessions().get(0).id();
        machine.apply(
                2,
                new Entry(
                        5,
                        List.of(
                                markedAcquire(session, 1),
                                new Command.ForceRelease(
                                        new LockName("a"), 0, Request.ForceRelease.UNTIL_HEARD, ""),
                                new Command.Attributed(
                                        "ops", "hung", new Command.EndSession(session, 9_000)))));

        assertThat(machine.snapshot().sessions().get(0).ending())
                .isEqualTo(new Ending("anyone", new Operator("ops", "hung"), 2, 9_505));
        assertHasItsBytes("snapshot-10", machine.snapshot());
    }

    private static Command markedAcquire(SessionId session, long number) {
        LockRequest lock = new LockRequest(new LockName("a"), number, 0, "");
        return Command.of(new Request.Acquire(session, number, 0, true, lock, ExtraTerms.MARKED));
    }

    private static void assertHasItsBytes(String name, Command command) throws IOException {
        Entry entry = new Entry(1_000, List.of(command));
        byte[] golden = golden(name, EntryCodec.encode(entry));
        assertThat(EntryCodec.encode(entry)).isEqualTo(golden);
        assertThat(EntryCodec.decode(ByteBuffer.wrap(golden), Formats.NEWEST)).isEqualTo(entry);
    }

    @ParameterizedTest
    @EnumSource(Outcome.Kind.class)
    void everyOutcomeHasItsBytes(Outcome.Kind kind) throws IOException {
        Outcome outcome = Samples.outcome(kind);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FieldWriter out = new FieldWriter(bytes, 64);
        OutcomeCodec.write(out, outcome);
        out.flush();
        byte[] golden = golden("outcome-" + kind, bytes.toByteArray());
        assertThat(bytes.toByteArray()).isEqualTo(golden);
        assertThat(OutcomeCodec.read(new FieldReader(ByteBuffer.wrap(golden)))).isEqualTo(outcome);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void theSnapshotHasItsBytes(int format) throws IOException, DamagedSnapshotException {
        assertHasItsBytes(
                format == 1 ? "snapshot" : "snapshot-" + format, Samples.snapshot(format));
    }

    private static void assertHasItsBytes(String name, Snapshot snapshot)
            throws IOException, DamagedSnapshotException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(snapshot, bytes);
        byte[] golden = golden(name, bytes.toByteArray());
        assertThat(bytes.toByteArray()).isEqualTo(golden);
        assertThat(SnapshotCodec.read(new ByteArrayInputStream(golden), Formats.NEWEST))
                .isEqualTo(snapshot);
    }

    @Test
    void theDigestIsThatOfTheSnapshotsBytes() {
        assertThat(StateDigest.of(Samples.snapshot(1))).isEqualTo("ba0048bced6f7715");
        assertThat(StateDigest.of(Samples.large(1))).isNotEqualTo(StateDigest.of(Samples.large(2)));
    }

    @Test
    void noFileIsLeftOfAKindThatIsGone() throws IOException {
        // Beside those of the kinds: ten formats of snapshots, and two files each with proxies,
        // counts and tickets.
        long kinds = Command.Kind.values().length + Outcome.Kind.values().length + 10L + 6;
        try (var files = Files.list(DIRECTORY)) {
            assertThat(files.count()).isEqualTo(kinds);
        }
    }

    private static byte[] golden(String name, byte[] now) throws IOException {
        Path file = DIRECTORY.resolve(name + ".hex");
        if (Boolean.getBoolean("golden.write") && !Files.exists(file)) {
            Files.write(file, lines(now));
        }
        return HexFormat.of().parseHex(String.join("", Files.readAllLines(file)));
    }

    private static List<String> lines(byte[] bytes) {
        return Arrays.asList(HexFormat.of().formatHex(bytes).split("(?<=\\G.{64})"));
    }
}
