package io.raftlock.chaos.run;

import io.raftlock.chaos.fault.NodeFacts;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.node.ChaosNode;
import io.raftlock.chaos.node.StatusWatcher;
import io.raftlock.harness.host.Unchecked;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads facts about nodes from their status and their logs. Owned by the driver's thread. */
final class NodeLogs implements NodeFacts {
    private static final Pattern LOADED = Pattern.compile("Snapshot loaded at entry (\\d+)");
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final StatusWatcher watcher;
    private final Map<String, ChaosNode> nodes;

    NodeLogs(StatusWatcher watcher, Map<String, ChaosNode> nodes) {
        this.watcher = watcher;
        this.nodes = nodes;
    }

    @Override
    public long appliedIndex(String node) {
        return watcher.latest(node).map(Event.NodeSeen::appliedIndex).orElse(0L);
    }

    @Override
    public boolean hasParticipated(String node, long sinceNanos) {
        return watcher.latest(node)
                .filter(seen -> seen.atNanos() - sinceNanos > 0 && seen.term() > 0)
                .isPresent();
    }

    @Override
    public boolean knowsLeader(String node) {
        return watcher.silentFor(node).compareTo(FRESH) < 0
                && watcher.latest(node).filter(seen -> !seen.leader().isEmpty()).isPresent();
    }

    private Path logFile(String node) {
        ChaosNode found = nodes.get(node);
        if (found == null) {
            throw new IllegalArgumentException("no node " + node);
        }
        return found.settings().logFile();
    }

    @Override
    public long loadedSnapshot(String node) {
        String log = Unchecked.get(() -> Files.readString(logFile(node)));
        return LOADED.matcher(log)
                .results()
                .reduce((first, second) -> second)
                .map((MatchResult match) -> Long.parseLong(match.group(1)))
                .orElse(0L);
    }
}
