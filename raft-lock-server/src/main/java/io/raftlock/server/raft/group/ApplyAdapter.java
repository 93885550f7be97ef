package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;

import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.FutureFormatException;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.metrics.GroupMetrics;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.DiskFault;
import io.raftlock.server.raft.storage.SnapshotFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The state machine that the engine calls: it applies committed entries, takes and loads snapshots,
 * and passes on changes of leadership. All methods run on the apply thread, the only writer of the
 * state, and must not block.
 *
 * <p>The apply thread is not a fixed thread, but whichever thread is currently handling committed
 * entries. Only one thread does so at a time; see {@link io.raftlock.queue}.
 */
final class ApplyAdapter extends StateMachineAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ApplyAdapter.class);

    /**
     * The status code for a failed snapshot, which is retried later. Any code will do except EIO,
     * which would make the engine stop the node.
     */
    private static final int SNAPSHOT_FAILED = -1;

    private final int newestFormat;
    private final ReplicatedState state;
    private final Proposer proposer;
    private final LogListeners listeners;
    private final LeaderHint leaderHint;
    private final Failures failures;
    private final Snapshots snapshots;
    private final GroupMetrics metrics;
    private long appliedTerm;

    /**
     * What the adapter needs for snapshots.
     *
     * @param trigger decides when a snapshot is due
     * @param request asks the engine for a snapshot, without waiting for it
     * @param writer writes snapshots, off the apply thread
     * @param onLoaded called with the last entry of each snapshot that was loaded
     */
    record Snapshots(
            SnapshotTrigger trigger, Runnable request, Executor writer, Consumer<LogId> onLoaded) {}

    /**
     * Creates the adapter.
     *
     * @param newestFormat the newest format that this node reads
     */
    ApplyAdapter(
            int newestFormat,
            ReplicatedState state,
            Proposer proposer,
            LogListeners listeners,
            GroupLeadership leadership,
            Failures failures,
            Snapshots snapshots) {
        this.newestFormat = newestFormat;
        this.state = state;
        this.proposer = proposer;
        this.listeners = listeners;
        this.leaderHint = leadership.hint();
        this.metrics = leadership.metrics();
        this.failures = failures;
        this.snapshots = snapshots;
    }

    // -- entries

    @Override
    public void onApply(Iterator entries) {
        if (failures.haveOccurred()) {
            throw new IllegalStateException("cannot apply entries after a fatal failure");
        }
        while (entries.hasNext()) {
            applyOne(entries);
            entries.next();
        }
        listeners.notifyListeners(LogListener::batchEnded);
        if (snapshots.trigger().isDue(state.read(ApplyAdapter::recordCount))) {
            snapshots.request().run();
        }
    }

    private static long recordCount(LockStateMachine machine) {
        return (long) machine.sessionCount() + machine.holdCount() + machine.waiterCount();
    }

    private void applyOne(Iterator entries) {
        long index = entries.getIndex();
        try {
            listeners.beforeEntry(index);
            if (entries.getTerm() != appliedTerm) {
                appliedTerm = entries.getTerm();
                listeners.notifyListeners(listener -> listener.termBegan(appliedTerm));
            }
            // If this node proposed the entry, its completion callback still holds the Entry
            // object, so the bytes need no decoding.
            if (entries.done() instanceof PendingEntry pending) {
                metrics.commits().record(System.nanoTime() - pending.proposedNanos());
                Applied applied = state.apply(index, pending.entry());
                listeners.notifyObservers(entries);
                pending.applied(applied.outcomes());
                notifyApplied(index, pending.entry(), applied);
            } else {
                Entry entry = EntryCodec.decode(entries.getData(), newestFormat);
                Applied applied = state.apply(index, entry);
                listeners.notifyObservers(entries);
                notifyApplied(index, entry, applied);
            }
            listeners.afterEntry(index);
        } catch (FutureFormatException formatError) {
            failures.report(
                    "entry %s cannot be applied: %s".formatted(index, formatError.getMessage()),
                    formatError);
            throw formatError;
        } catch (Throwable cause) {
            // If the node went on, its state would diverge from that of the others.
            failures.report("entry %s cannot be applied".formatted(index), cause);
            throw cause;
        }
    }

    private void notifyApplied(long index, Entry entry, Applied applied) {
        snapshots.trigger().applied(applied.outcomes().size());
        listeners.notifyListeners(listener -> listener.applied(index, entry, applied));
    }

    // -- leadership

    @Override
    public void onLeaderStart(long term) {
        Snapshot currentState = state.snapshot();
        // Notify the listeners first: they set the cluster clock, which the proposer needs to
        // timestamp its first entry.
        listeners.notifyListeners(listener -> listener.leaderStarted(term, currentState));
        leaderHint.setSelfAsLeader(term);
        metrics.leaderKnown(term);
        proposer.leaderStarted(term);
        listeners.notifyListeners(LogListener::leaderReady);
    }

    @Override
    public void onLeaderStop(Status status) {
        proposer.leaderStopped();
        leaderHint.clearLeader();
        listeners.notifyListeners(LogListener::leaderStopped);
        LOG.debug("This node stepped down: {}", status.getErrorMsg());
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        leaderHint.setLeader(context.getLeaderId(), context.getTerm());
        metrics.leaderKnown(context.getTerm());
        String leader = leaderHint.current().leaderId();
        if (!leader.isEmpty()) {
            listeners.notifyListeners(listener -> listener.leaderHeard(leader));
        }
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        leaderHint.clearLeader();
    }

    // -- snapshots

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        // Whatever happens, call done exactly once, or the engine never takes a snapshot again.
        try {
            snapshots.trigger().reset();
            Snapshot currentState = state.snapshot();
            snapshots.writer().execute(() -> done.run(save(currentState, writer)));
        } catch (Throwable failure) {
            LOG.error("No snapshot could be taken", failure);
            done.run(recordSnapshotFailure(failure));
        }
    }

    private Status save(Snapshot snapshot, SnapshotWriter writer) {
        try {
            SnapshotFile.write(snapshot, Path.of(writer.getPath(), SnapshotFile.NAME));
            if (!writer.addFile(SnapshotFile.NAME)) {
                throw new IOException("the engine refused the file");
            }
            LOG.info(
                    "Snapshot taken at entry {}: {} sessions, {} locks",
                    snapshot.appliedIndex(),
                    snapshot.sessions().size(),
                    snapshot.locks().size());
            metrics.snapshotTaken();
            return Status.OK();
        } catch (IOException | UncheckedIOException failure) {
            LOG.error(
                    "A snapshot could not be written ({}): the node continues, and retries later",
                    DiskFault.reason(Path.of(writer.getPath()), failure));
            return recordSnapshotFailure(failure);
        } catch (Throwable failure) {
            LOG.error("A snapshot could not be written", failure);
            return recordSnapshotFailure(failure);
        }
    }

    private Status recordSnapshotFailure(Throwable failure) {
        metrics.snapshotFailed();
        return new Status(SNAPSHOT_FAILED, String.valueOf(failure.getMessage()));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        Path file = Path.of(reader.getPath(), SnapshotFile.NAME);
        try {
            // Drop the old state first, so that the heap need not hold both states. The node stops
            // anyway if the snapshot cannot be read.
            state.replace(Snapshot.EMPTY);
            Snapshot snapshot = SnapshotFile.read(file, newestFormat);
            // If the engine continued from an earlier position, entries of the snapshot would be
            // applied twice.
            SnapshotMeta metadata = reader.load();
            Invariant.check(
                    snapshot.appliedIndex() <= metadata.getLastIncludedIndex(),
                    "a snapshot must not extend past the last index in its metadata");
            state.replace(snapshot);
            snapshots
                    .onLoaded()
                    .accept(
                            new LogId(
                                    metadata.getLastIncludedIndex(),
                                    metadata.getLastIncludedTerm()));
            snapshots.trigger().reset();
            metrics.snapshotLoaded(file.toFile().lastModified());
            LOG.info("Snapshot loaded at entry {}", snapshot.appliedIndex());
            return true;
        } catch (FutureFormatException formatError) {
            failures.report("%s: %s".formatted(file, formatError.getMessage()), formatError);
        } catch (Throwable damage) {
            failures.report(
                    "the snapshot %s is damaged (%s), so the state of this node is lost: %s"
                            .formatted(file, damage.getMessage(), DataDirectory.REBUILD),
                    damage);
        }
        return false;
    }

    @Override
    public void onError(RaftException error) {
        failures.reportAfterHandover(
                "the Raft engine has failed: " + error.getStatus().getErrorMsg(), error);
    }

    @Override
    public void onShutdown() {
        LOG.debug("The engine is shut down");
    }
}
