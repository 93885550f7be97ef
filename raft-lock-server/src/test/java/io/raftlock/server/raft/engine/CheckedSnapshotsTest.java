package io.raftlock.server.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.raft.group.StoredFiles;
import io.raftlock.server.raft.storage.SnapshotFile;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

class CheckedSnapshotsTest {
    private static final Message OF_ANOTHER_NODE = LocalFileMeta.getDefaultInstance();

    private static final Path FULL = Path.of("/dev/full");

    @TempDir Path root;

    private CheckedSnapshots snapshots;

    @BeforeEach
    void open() {
        snapshots = new CheckedSnapshots(root.toString(), new RaftOptions());
        assertThat(snapshots.init(null)).isTrue();
    }

    @Test
    void anIntactSnapshotIsAccepted() throws IOException {
        SnapshotWriter writer = snapshots.create(true);
        SnapshotFile.write(new LockStateMachine().snapshot(), state(writer));
        assertThat(writer.addFile(SnapshotFile.NAME, OF_ANOTHER_NODE)).isTrue();
    }

    @Test
    void aDamagedSnapshotIsRefusedAndTheNodesOwnCanStillBeWritten() throws IOException {
        SnapshotWriter received = snapshots.create(true);
        SnapshotFile.write(new LockStateMachine().snapshot(), state(received));
        StoredFiles.flipBit(state(received), Files.size(state(received)) / 2);
        assertThat(received.addFile(SnapshotFile.NAME, OF_ANOTHER_NODE)).isFalse();

        SnapshotWriter own = snapshots.create();
        SnapshotFile.write(new LockStateMachine().snapshot(), state(own));
        assertThat(own.addFile(SnapshotFile.NAME)).isTrue();
    }

    @Test
    void theResultOfACancelledTransferIsNotReportedAsDamaged()
            throws IOException, InterruptedException {
        SnapshotCopier copier = snapshots.startToCopyFrom("remote://127.0.0.1:1/1", refused());
        copier.join();
        copier.cancel();

        // As the engine does when the transfer was cancelled within the file.
        SnapshotWriter received = snapshots.create(true);
        SnapshotFile.write(new LockStateMachine().snapshot(), state(received));
        StoredFiles.cutOff(state(received), Files.size(state(received)) / 2);
        assertThat(received.addFile(SnapshotFile.NAME, OF_ANOTHER_NODE)).isFalse();
        copier.setError(RaftError.EIO, "not added");

        assertThat(copier.getRaftError()).isEqualTo(RaftError.ECANCELED);
    }

    /** Otherwise its cleanup could delete the files of the next snapshot. */
    @Test
    void aCancelledTransferIsNotOverUntilItsThreadHasLeftTheDraft() throws InterruptedException {
        Semaphore inDraft = new Semaphore(0);
        Semaphore disk = new Semaphore(0);
        CheckedSnapshots slow =
                new CheckedSnapshots(root.toString(), new RaftOptions()) {
                    @Override
                    public SnapshotWriter create(boolean fromEmpty) {
                        inDraft.release();
                        disk.acquireUninterruptibly();
                        return super.create(fromEmpty);
                    }
                };
        SnapshotCopier copier = slow.startToCopyFrom("remote://127.0.0.1:1/1", offeringASnapshot());
        assertThat(inDraft.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

        copier.cancel();
        try {
            // With the interrupt pending, join throws if it has to wait.
            Thread.currentThread().interrupt();
            assertThatThrownBy(copier::join).isInstanceOf(InterruptedException.class);
        } finally {
            Thread.interrupted();
            disk.release();
        }

        copier.join();
        assertThat(copier.getRaftError()).isEqualTo(RaftError.ECANCELED);
        assertThat(root).isEmptyDirectory();
    }

    @SuppressWarnings("unchecked") // The engine passes this type of closure for a file.
    private static SnapshotCopierOptions offeringASnapshot() {
        ByteString table =
                LocalSnapshotPbMeta.newBuilder()
                        .setMeta(
                                SnapshotMeta.newBuilder()
                                        .setLastIncludedIndex(7)
                                        .setLastIncludedTerm(1))
                        .build()
                        .toByteString();
        return options(
                asked -> {
                    ((RpcResponseClosure<GetFileResponse>) asked)
                            .setResponse(
                                    GetFileResponse.newBuilder()
                                            .setEof(true)
                                            .setData(table)
                                            .build());
                    asked.run(Status.OK());
                });
    }

    /** Otherwise the engine would load the previous snapshot in place of the received one. */
    @Test
    void aReceivedSnapshotThatCannotBePutInItsPlaceHasFailed() throws IOException {
        assumeTrue(Files.isWritable(FULL), "needs /dev/full, where nothing can be written");
        SnapshotCopier copier = snapshots.startToCopyFrom("remote://127.0.0.1:1/1", unanswered());
        SnapshotWriter received = snapshots.create(true);
        SnapshotFile.write(new LockStateMachine().snapshot(), state(received));
        assertThat(received.addFile(SnapshotFile.NAME, OF_ANOTHER_NODE)).isTrue();
        received.saveMeta(
                SnapshotMeta.newBuilder().setLastIncludedIndex(7).setLastIncludedTerm(1).build());
        assertThat(copier.isOk()).isTrue();

        Files.createSymbolicLink(Path.of(received.getPath(), "__raft_snapshot_meta.tmp"), FULL);
        received.close();
        assertThat(copier.getRaftError()).as("does not end this node").isEqualTo(RaftError.EAGAIN);
        copier.cancel();
    }

    /** The transfer's own thread ends at once, so that it does not interfere with the test. */
    private static SnapshotCopierOptions refused() {
        return options(asked -> asked.run(new Status(RaftError.ECANCELED, "refused")));
    }

    private static SnapshotCopierOptions unanswered() {
        return options(asked -> {});
    }

    private static SnapshotCopierOptions options(Consumer<Closure> leader) {
        RaftClientService service =
                (RaftClientService)
                        Proxy.newProxyInstance(
                                CheckedSnapshotsTest.class.getClassLoader(),
                                new Class<?>[] {RaftClientService.class},
                                (proxy, method, arguments) -> {
                                    if (method.getName().equals("connect")) {
                                        return true;
                                    }
                                    leader.accept((Closure) arguments[3]);
                                    return new CompletableFuture<>();
                                });
        SnapshotCopierOptions options = new SnapshotCopierOptions();
        options.setGroupId("group");
        options.setRaftClientService(service);
        options.setRaftOptions(new RaftOptions());
        options.setNodeOptions(new NodeOptions());
        return options;
    }

    private static Path state(SnapshotWriter writer) {
        return Path.of(writer.getPath(), SnapshotFile.NAME);
    }
}
