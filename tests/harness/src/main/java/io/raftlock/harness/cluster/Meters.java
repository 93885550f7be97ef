package io.raftlock.harness.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a node's meters showed at one moment. They count from the node's start, and what a node
 * applies again after a start counts again.
 *
 * @param values by the name and labels that the node gives them
 */
public record Meters(Map<String, Double> values) {
    public Meters {
        values = Map.copyOf(values);
    }

    /**
     * Reads the meters of a node; empty if it does not answer.
     *
     * @param address host:port of its pages for operators
     */
    public static Optional<Meters> of(String address) {
        return AdminPage.read(address, "/metrics").map(Meters::parse);
    }

    /** Parses the body of {@code /metrics}. */
    public static Meters parse(String text) {
        Map<String, Double> values = new TreeMap<>();
        text.lines()
                .filter(line -> !line.startsWith("#") && line.contains(" "))
                .forEach(
                        line -> {
                            int space = line.lastIndexOf(' ');
                            values.put(
                                    line.substring(0, space),
                                    Double.parseDouble(line.substring(space + 1)));
                        });
        return new Meters(values);
    }

    /** Sessions that are open; cheaper to ask for than a status, which sums up the whole state. */
    public long sessions() {
        return (long) value("raftlock_sessions");
    }

    /** Sessions that ended, for whatever reason. */
    public long sessionsEnded() {
        return (long) value("raftlock_notices_total{kind=\"session_ended\"}");
    }

    /** Connections of clients that the node has taken. */
    public long connectionsAccepted() {
        return (long) value("raftlock_connections_accepted_total");
    }

    /**
     * Returns the value of a meter.
     *
     * @throws IllegalStateException if the node has none of that name
     */
    public double value(String name) {
        Double found = values.get(name);
        if (found == null) {
            throw new IllegalStateException("no meter " + name + " in " + values.keySet());
        }
        return found;
    }
}
