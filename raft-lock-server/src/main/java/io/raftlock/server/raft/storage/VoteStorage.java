package io.raftlock.server.raft.storage;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.StablePBMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.io.ProtoBufFile;

import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.storage.VoteFile.DamagedVoteException;
import io.raftlock.server.raft.storage.VoteFile.Vote;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Stores the term and the vote. If a save fails, the engine neither votes nor becomes a candidate.
 * The engine calls this class with the node's write lock held.
 */
public final class VoteStorage implements RaftMetaStorage {
    static final String FILE = "vote";
    private static final String LEGACY_FILE = "raft_meta";

    private static final Logger LOG = LoggerFactory.getLogger(VoteStorage.class);

    private static final String DO_NOT_RESTART_ADVICE =
            ", so do not start it again with this data, as it could help to elect a second leader: "
                    + DataDirectory.REBUILD;

    private static final String REPAIR_ADVICE =
            "check that the user that runs the node has write access to it and that its disk"
                    + " works, then start the node again";

    private final Path path;

    /** The engine's own file, which earlier versions used. */
    private final Path legacyFile;

    private final BooleanSupplier hasRun;
    private final Failures failures;
    private final Listener listener;
    private @Nullable NodeImpl node;
    private @Nullable VoteFile file;
    private volatile boolean isShutDown;
    private long term;
    private PeerId votedFor = PeerId.emptyPeer();

    /** Called before and after each save, with the node's write lock held. */
    public interface Listener {
        default void saving(long term) {}

        default void saved() {}
    }

    /**
     * Creates the storage without touching any file.
     *
     * @param hasRun returns whether the node has run before, and therefore must have a vote
     */
    public VoteStorage(
            Path directory, BooleanSupplier hasRun, Failures failures, Listener listener) {
        this.listener = listener;
        this.path = directory.resolve(FILE);
        this.legacyFile = directory.resolve(LEGACY_FILE);
        this.hasRun = hasRun;
        this.failures = failures;
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        node = options.getNode();
        try {
            open();
            return true;
        } catch (DamagedVoteException damaged) {
            return failInit(damaged.getMessage() + DO_NOT_RESTART_ADVICE);
        } catch (IOException failure) {
            return failInit(
                    "cannot be read or written " + DiskFault.explain(path, failure, REPAIR_ADVICE));
        }
    }

    private void open() throws IOException {
        if (!Files.exists(path)) {
            VoteFile.create(path, initialVote());
        }
        DurableFile.delete(legacyFile);
        VoteFile voteFile = VoteFile.open(path);
        file = voteFile;
        Vote vote = voteFile.vote();
        term = vote.term();
        if (!votedFor.parse(vote.votedFor())) {
            throw new DamagedVoteException("names no node: \"" + vote.votedFor() + "\"");
        }
        if (voteFile.hadDamagedCopy()) {
            LOG.warn(
                    "One of the two copies of the node's vote in {} is damaged: the other copy is"
                            + " used and replaces it",
                    path);
        }
        // Saving repairs a damaged copy. It also tests the write path and loads its classes now,
        // rather than while a candidate waits for this node's vote.
        voteFile.save(vote);
    }

    /** Describes what is wrong with the vote of a stopped node, if anything. */
    static Optional<String> damageIn(Path directory) {
        Path path = directory.resolve(FILE);
        if (!Files.exists(path)) {
            return Files.exists(directory.resolve(LEGACY_FILE))
                    ? Optional.empty()
                    : Optional.of("the vote is missing");
        }
        try {
            VoteFile.open(path).close();
            return Optional.empty();
        } catch (IOException damage) {
            return Optional.of("the vote is unreadable (%s)".formatted(damage.getMessage()));
        }
    }

    private Vote initialVote() throws IOException {
        if (Files.exists(legacyFile)) {
            StablePBMeta meta = new ProtoBufFile(legacyFile.toString()).load();
            return new Vote(meta.getTerm(), meta.getVotedfor());
        }
        if (hasRun.getAsBoolean()) {
            throw new DamagedVoteException("is missing, but the node has run before");
        }
        return new Vote(term, votedFor.toString());
    }

    @Override
    public void shutdown() {
        isShutDown = true;
        closeFile();
    }

    void closeFile() {
        if (file != null) {
            try {
                file.close();
            } catch (IOException ignored) {
                // Every saved vote is on disk.
            }
        }
    }

    @Override
    public boolean setTerm(long term) {
        return setTermAndVotedFor(term, votedFor);
    }

    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public boolean setVotedFor(PeerId peer) {
        return setTermAndVotedFor(term, peer);
    }

    @Override
    public PeerId getVotedFor() {
        return votedFor;
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId peer) {
        this.term = term;
        this.votedFor = peer.copy();
        try {
            listener.saving(term);
            Objects.requireNonNull(file, "not open").save(new Vote(term, peer.toString()));
            listener.saved();
            return true;
        } catch (IOException failure) {
            // An election can race the shutdown. The engine casts no vote then, and the disk is not
            // at fault.
            if (!isShutDown) {
                report(failure);
            }
            return false;
        }
    }

    /** Stops the engine. Records the reason first, because the engine's own error omits it. */
    private void report(IOException failure) {
        String message =
                "the node's vote in %s cannot be written %s"
                        .formatted(path, DiskFault.explain(path, failure, REPAIR_ADVICE));
        failures.note(message, failure);
        if (node != null) {
            node.onError(
                    new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "%s", message));
        }
    }

    private boolean failInit(String reason) {
        String message = "the node's vote in %s %s".formatted(path, reason);
        failures.report(message, new IllegalStateException(message));
        return false;
    }
}
