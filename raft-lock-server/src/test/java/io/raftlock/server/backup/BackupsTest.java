package io.raftlock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.Patience;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.raft.group.TestGroup;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class BackupsTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir private Path directory;
    private TestGroup group;
    private ReplicatedLog log;
    private Path spool;

    @BeforeEach
    void startNode() throws Exception {
        group = TestGroup.started(directory, 1);
        log = group.leader();
        spool = Files.createDirectory(directory.resolve("spool"));
    }

    @AfterEach
    void stopNode() {
        group.close();
    }

    @Test
    void aBackupHasTheStateOfItsBeginningWhateverHappensWhileItIsRead() throws Exception {
        fillSeveralParts();
        try (Backups backups = backups(0, LONG)) {
            Response.BackupPart first = (Response.BackupPart) ask(backups, 0, 0);
            long sessions = log.read(LockStateMachine::sessionCount);
            open(-1);
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            Response.BackupPart part = first;
            while (part.bytes().length() > 0) {
                all.write(part.bytes().toArray());
                part = (Response.BackupPart) ask(backups, first.backup(), all.size());
            }
            assertThat(all.size()).isEqualTo(first.length()).isGreaterThan(Backups.PART_BYTES);
            Path file = Files.write(directory.resolve("locks.backup"), all.toByteArray());
            assertThat(Backup.read(file).cluster()).isEqualTo("locks");
            assertThat(Backup.read(file).state().sessions()).hasSize((int) sessions);
        }
    }

    @Test
    void aBackupLetsNobodyActAsALiveSession() throws Exception {
        open(-1);
        try (Backups backups = backups(0, LONG)) {
            byte[] bytes = ((Response.BackupPart) ask(backups, 0, 0)).bytes().toArray();
            Path file = Files.write(directory.resolve("locks.backup"), bytes);
            SessionRecord saved = Backup.read(file).state().sessions().getFirst();
            boolean isRefused = log.read(state -> state.isSecretWrong(saved.id(), saved.secret()));
            assertThat(isRefused).isTrue();
        }
    }

    @Test
    void finishedBackupsDoNotBlockNewOnes() {
        try (Backups backups = backups(0, LONG)) {
            for (int count = 0; count <= Backups.MAX_OPEN; count++) {
                assertThat(ask(backups, 0, 0)).isInstanceOf(Response.BackupPart.class);
            }
        }
    }

    private void fillSeveralParts() {
        for (int client = 0; client < 2_000; client++) {
            open(client);
        }
    }

    private void open(long client) {
        Command open =
                new Command.OpenSession(
                        new SessionSecret(1, client), 10_000, new ClientMetadata("a", "host", 1));
        log.propose(open, verdict -> {});
        if (client % 100 == 99 || client < 0) {
            assertThat(TestGroup.verdict(log, open)).isNotNull();
        }
    }

    @Test
    void fewBackupsAreReadAtOnce() {
        fillSeveralParts();
        try (Backups backups = backups(0, LONG)) {
            List<Long> begun =
                    Stream.generate(() -> begin(backups)).limit(Backups.MAX_OPEN).toList();

            assertThat(begun).doesNotHaveDuplicates();
            assertThat(((Response.Refused) ask(backups, 0, 0)).code()).isEqualTo(ErrorCode.BUSY);
            assertThat(spool).isEmptyDirectory();
        }
    }

    @Test
    void idleBackupsAreForgottenAndMakeRoom() {
        fillSeveralParts();
        try (Backups backups = backups(0, Duration.ZERO)) {
            for (int count = 0; count <= Backups.MAX_OPEN; count++) {
                assertThat(ask(backups, begin(backups), 0)).isInstanceOf(Response.Refused.class);
            }
        }
    }

    private static long begin(Backups backups) {
        return ((Response.BackupPart) ask(backups, 0, 0)).backup();
    }

    @Test
    void aDiskWithoutRoomIsNotFilledUp() throws Exception {
        try (Backups backups = backups(Long.MAX_VALUE, LONG)) {
            Response.Refused refused = (Response.Refused) ask(backups, 0, 0);
            assertThat(refused.message())
                    .contains("MiB are free")
                    .contains("free up disk space there");
        }
    }

    @Test
    void aNodeThatDoesNotLeadBeginsNone() throws Exception {
        group.close();
        try (Backups backups = backups(0, LONG)) {
            assertThat(ask(backups, 0, 0)).isEqualTo(new Response.NotLeader(""));
        }
    }

    private Backups backups(long spareBytes, Duration maxIdle) {
        return new Backups("locks", log, new SpoolFile.Location(spool, spareBytes), maxIdle);
    }

    private static Response ask(Backups backups, long backup, long offset) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        backups.read(new Request.ReadBackup("", backup, offset), answer::complete);
        return answer.orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join();
    }
}
