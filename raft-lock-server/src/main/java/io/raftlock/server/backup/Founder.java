package io.raftlock.server.backup;

import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.config.ServerConfig;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.membership.Founding;
import io.raftlock.server.raft.storage.FirstFiles;
import io.raftlock.server.raft.storage.OfflineDirectory;
import io.raftlock.server.raft.storage.SavedState;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Founds a new cluster on a node that does not run, in the place of one that is lost. The node is
 * its only voter; the other members of its configuration are added when they start, with empty data
 * directories. While this is open, the node cannot start.
 */
public final class Founder implements AutoCloseable {
    private final ServerConfig config;
    private final OfflineDirectory directory;
    private final int formatLimit;

    private Founder(ServerConfig config, int formatLimit, OfflineDirectory directory) {
        this.formatLimit = formatLimit;
        this.config = config;
        this.directory = directory;
    }

    /**
     * Opens the node's data directory.
     *
     * @throws NodeStartException if the node runs, or the directory is not its own
     */
    public static Founder open(ServerConfig config) throws NodeStartException {
        return open(NodeConfig.of(config));
    }

    /** The same for a node that may hold the log format. */
    public static Founder open(NodeConfig node) throws NodeStartException {
        ServerConfig config = node.server();
        Engine.prepareStorage(config.dataDir());
        return new Founder(
                config,
                node.formatLimit(),
                OfflineDirectory.open(config.dataDir(), config.cluster(), config.nodeId()));
    }

    /** Whether {@link #found} had been interrupted before, and was finished by {@link #open}. */
    public boolean wasInterrupted() {
        return directory.wasInterrupted();
    }

    /** Whether the node has taken part in a cluster. */
    public boolean hasData() {
        return directory.hasData();
    }

    /** Reads what the node knows of its cluster. */
    public SavedState read() throws NodeStartException {
        return directory.read();
    }

    /**
     * Returns the shortest grace period of the new cluster. If the node's own cluster is still in
     * one, all of that counts, as it would have begun again with the node's next start.
     */
    public long graceMillis(Snapshot copy) throws NodeStartException {
        long unfinished =
                copy.clockMillis() < copy.graceEndMillis()
                        ? Founding.graceMillisOf(
                                config.dataDir(), config.cluster(), config.nodeId())
                        : 0;
        return Math.max(FirstState.graceMillis(copy), unfinished);
    }

    /**
     * Writes the data directory of the new cluster.
     *
     * @param copy the last known state of the lost cluster
     * @param epochBase see {@link FirstState#epochBase}
     * @param graceMillis at least {@link #graceMillis}
     * @return where the data of before is kept, if there was any
     */
    public Optional<Path> found(Snapshot copy, long epochBase, long graceMillis)
            throws NodeStartException {
        Member self = member(config.self());
        long tokenLead = Math.max(0, epochBase - FirstState.tokensBefore(Instant.now()));
        Founding founding = Founding.of(self, epochBase, graceMillis, tokenLead);
        Snapshot first =
                FirstState.of(
                        copy,
                        epochBase,
                        FirstFiles.INDEX,
                        Math.max(copy.format(), formatLimit),
                        membership(founding.disk()),
                        graceMillis);
        return directory.replace(
                new FirstFiles(config.cluster(), self, founding.membershipText(), first));
    }

    /**
     * Prepares a temporary node to issue higher tokens than any cluster has until now. A new one
     * gets the token base of a restored cluster, without a grace period. One that has run before
     * keeps its state, and its log skips ahead. A member of a larger cluster is left as it is, and
     * so are damaged data, which the start of the node reports.
     */
    public void raiseTokensToClock() throws NodeStartException {
        if (config.members().size() > 1) {
            return;
        }
        if (!hasData()) {
            Optional<Path> unused =
                    found(Snapshot.EMPTY, FirstState.tokensBefore(Instant.now()), 0);
            return;
        }
        SavedState saved = read();
        Membership members = saved.state().membership();
        long index = FirstState.indexAt(Instant.now(), saved.state().epochBase());
        boolean isAlone = members.all().size() == 1 && members.voter(config.nodeId()).isPresent();
        if (isAlone && saved.damage().isEmpty() && index > saved.lastIndex()) {
            directory.skipTo(index, saved, member(config.self()));
        }
    }

    private Membership membership(String disk) {
        List<MembershipStep> others = new ArrayList<>();
        for (ServerConfig.Member member : config.members()) {
            if (!member.id().equals(config.nodeId())) {
                others.add(new MembershipStep.Add(record(member, "", others.size() + 1)));
            }
        }
        return new Membership(
                        LogPosition.of(FirstFiles.INDEX, 0).value(),
                        0,
                        List.of(record(config.self(), disk, 0)),
                        List.of())
                .withSteps(others);
    }

    private static MemberRecord record(ServerConfig.Member member, String disk, int incarnation) {
        return new MemberRecord(
                member.id(),
                disk,
                incarnation,
                member.raft().toString(),
                member.client().toString());
    }

    private static Member member(ServerConfig.Member member) {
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
