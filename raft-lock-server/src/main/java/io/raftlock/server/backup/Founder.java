package io.raftlock.server.backup;

import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.membership.Founding;
import io.raftlock.server.raft.membership.Lineage;
import io.raftlock.server.raft.storage.DamagedFileException;
import io.raftlock.server.raft.storage.FirstFiles;
import io.raftlock.server.raft.storage.OfflineDirectory;
import io.raftlock.server.raft.storage.SavedState;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates (<em>founds</em>) a new cluster in a stopped node's data directory, to replace a lost
 * cluster. The node is the only voter; the other configured members are added when they start with
 * empty data directories. The node cannot start while this object is open.
 */
public final class Founder implements AutoCloseable {
    private final NodeConfig config;
    private final OfflineDirectory directory;

    private Founder(NodeConfig config, OfflineDirectory directory) {

        this.config = config;
        this.directory = directory;
    }

    /**
     * Opens the node's data directory.
     *
     * @throws NodeStartException if the node is running, or the directory belongs to another node
     */
    public static Founder open(NodeConfig config) throws NodeStartException {
        Engine.prepareStorage(config.dataDir());
        return new Founder(
                config, OfflineDirectory.open(config.dataDir(), config.cluster(), config.nodeId()));
    }

    /**
     * Whether an earlier call to {@link #found} was interrupted, and {@link #open} has finished its
     * work.
     */
    public boolean wasInterrupted() {
        return directory.wasInterrupted();
    }

    /** Whether the node has taken part in a cluster. */
    public boolean hasData() {
        return directory.hasData();
    }

    /**
     * Returns what identifies the cluster whose state this node has, as far as that is readable.
     */
    public Lineage lineage(Snapshot state) {
        try {
            return Lineage.read(config.dataDir(), config.cluster(), config.nodeId());
        } catch (NodeStartException damaged) {
            // A damaged membership file must not prevent a recovery.
            return Lineage.of(state.membership());
        }
    }

    /** Reads the cluster state stored on this node. */
    public SavedState read() throws NodeStartException {
        SavedState saved = directory.read();
        try {
            Lineage _ = Lineage.read(config.dataDir(), config.cluster(), config.nodeId());
            return saved;
        } catch (DamagedFileException damage) {
            return saved.withDamage(damage.problem());
        }
    }

    /**
     * Returns the minimum restore grace period of the new cluster. If the node's current cluster is
     * still in a restore grace period, the result is at least the full length of that period,
     * because the period would have begun again at the node's next start.
     */
    public long graceMillis(Snapshot copy) throws NodeStartException {
        if (copy.clockMillis() >= copy.graceEndMillis()) {
            return FirstState.graceMillis(copy);
        }
        long unfinishedGraceMillis;
        try {
            unfinishedGraceMillis =
                    Founding.graceMillisOf(config.dataDir(), config.cluster(), config.nodeId());
        } catch (DamagedFileException damage) {
            // The clock of a restored cluster starts at 0, so the period was no longer than this.
            unfinishedGraceMillis = copy.graceEndMillis();
        }
        return Math.max(FirstState.graceMillis(copy), unfinishedGraceMillis);
    }

    /**
     * Creates the new cluster by writing this node's data directory.
     *
     * @param copy the last known state of the lost cluster
     * @param predecessor the cluster whose running clients should follow the new one
     * @param epochBase the number above which new tokens and session ids start; see {@link
     *     FirstState#epochBase}
     * @param graceMillis the restore grace period, at least {@link #graceMillis}
     * @return where the previous data was moved, if there was any
     */
    public Optional<Path> found(
            Snapshot copy, Lineage predecessor, long epochBase, long graceMillis)
            throws NodeStartException {
        Member self = member(config.self());
        long tokensAheadOfClock = Math.max(0, epochBase - FirstState.tokensBefore(Instant.now()));
        Founding founding =
                Founding.of(self, epochBase, graceMillis, tokensAheadOfClock, predecessor);
        Snapshot initialState =
                FirstState.of(
                        copy,
                        epochBase,
                        FirstFiles.INDEX,
                        Math.max(copy.format(), config.formatLimit()),
                        membership(founding.disk()),
                        graceMillis);
        return directory.replace(
                new FirstFiles(config.cluster(), self, founding.membershipText(), initialState));
    }

    /**
     * Prepares a temporary embedded node to issue higher tokens than any cluster has issued so far.
     * A new node gets an epoch base derived from the clock, as a restored cluster does, but no
     * restore grace period. An existing node keeps its state, and its log skips ahead to an index
     * that yields such tokens. Does nothing if the cluster has other members or the data is
     * damaged; startup reports the damage.
     */
    public void raiseTokensToClock() throws NodeStartException {
        if (config.members().size() > 1) {
            return;
        }
        if (!hasData()) {
            Optional<Path> _ =
                    found(
                            Snapshot.EMPTY,
                            Lineage.NONE,
                            FirstState.tokensBefore(Instant.now()),
                            /* graceMillis= */ 0);
            return;
        }
        SavedState savedState = read();
        Membership members = savedState.state().membership();
        long index = FirstState.indexAt(Instant.now(), savedState.state().epochBase());
        boolean isOnlyMember =
                members.all().size() == 1 && members.voter(config.nodeId()).isPresent();
        if (isOnlyMember && savedState.damage().isEmpty() && index > savedState.lastIndex()) {
            directory.skipTo(index, savedState, member(config.self()));
        }
    }

    private Membership membership(String diskId) {
        List<MembershipStep> addSteps = new ArrayList<>();
        for (NodeConfig.Member member : config.members()) {
            if (!member.id().equals(config.nodeId())) {
                addSteps.add(new MembershipStep.Add(memberRecord(member, "", addSteps.size() + 1)));
            }
        }
        return new Membership(
                        LogPosition.of(FirstFiles.INDEX, 0).value(),
                        /* lastIncarnation= */ 0,
                        List.of(memberRecord(config.self(), diskId, 0)),
                        List.of())
                .withSteps(addSteps);
    }

    private static MemberRecord memberRecord(
            NodeConfig.Member member, String diskId, int incarnation) {
        return new MemberRecord(
                member.id(),
                diskId,
                incarnation,
                member.raft().toString(),
                member.client().toString());
    }

    private static Member member(NodeConfig.Member member) {
        return new Member(
                member.id(),
                member.raft().host(),
                member.raft().port(),
                member.client().toString());
    }

    @Override
    public void close() {
        directory.close();
    }
}
