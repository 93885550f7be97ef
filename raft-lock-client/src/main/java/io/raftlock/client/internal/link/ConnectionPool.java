package io.raftlock.client.internal.link;

import io.raftlock.io.HostPort;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The connections of a client, and which of them to close. A <i>dial</i> is a connection that is
 * not ready yet. Owned by the loop.
 */
final class ConnectionPool {
    private static final int MAX_CONNECTIONS = 4;

    private static final Comparator<NodeConnection> BEST_FIRST =
            Comparator.comparing(NodeConnection::isLate)
                    .thenComparing(connection -> !connection.offer().serves())
                    .thenComparingLong(connection -> -connection.offer().term())
                    .thenComparing(connection -> connection.offer().kind());

    private final NodeConnection.Context context;

    /** Oldest first. */
    private final List<NodeConnection> connections = new ArrayList<>();

    ConnectionPool(NodeConnection.Context context) {
        this.context = context;
    }

    List<NodeConnection> all() {
        return List.copyOf(connections);
    }

    boolean isEmpty() {
        return connections.isEmpty();
    }

    boolean isFull() {
        return connections.size() == MAX_CONNECTIONS;
    }

    Stream<NodeConnection> dials() {
        return all().stream().filter(connection -> !connection.isReady());
    }

    /** Returns the ready connections other than the given one, best first. */
    Stream<NodeConnection> others(@Nullable NodeConnection used) {
        return all().stream()
                .filter(connection -> connection.isReady() && connection != used)
                .sorted(BEST_FIRST);
    }

    /** Returns the best answering connection to another node than the used one. */
    Optional<NodeConnection> spare(NodeConnection used) {
        return others(used)
                .filter(other -> !other.isSameNodeAs(used) && !other.isSilent())
                .findFirst();
    }

    /** Returns the addresses that answering nodes report for the leader. */
    List<HostPort> namedLeaders() {
        return others(null)
                .filter(connection -> !connection.isSilent())
                .flatMap(connection -> Stream.ofNullable(connection.offer().leader()))
                .distinct()
                .toList();
    }

    /** Whether a connection to the address exists, and has not fallen silent. */
    boolean covers(HostPort address) {
        return connections.stream().anyMatch(each -> each.leadsTo(address) && !each.isSilent());
    }

    /** Whether a connection to the address exists, in whatever state. */
    boolean includes(HostPort address) {
        return connections.stream().anyMatch(each -> each.leadsTo(address));
    }

    /** Opens a connection if there is room for it, or room can be made. */
    boolean dial(HostPort address, @Nullable NodeConnection used) {
        if (isFull()) {
            // The choice depends on the clock, so a second look might find none.
            Optional<NodeConnection> dispensable = leastUseful(used);
            if (dispensable.isEmpty()) {
                return false;
            }
            close(dispensable.get());
        }
        connections.add(new NodeConnection(context, address));
        return true;
    }

    boolean hasRoom(@Nullable NodeConnection used) {
        return !isFull() || leastUseful(used).isPresent();
    }

    /**
     * Returns a connection that may be closed to make room. Of the dials, the newest goes first,
     * because starting over with a slow node would take just as long again.
     */
    private Optional<NodeConnection> leastUseful(@Nullable NodeConnection used) {
        List<NodeConnection> ready = others(used).toList();
        List<NodeConnection> dials = dials().toList();
        long answering = others(null).filter(connection -> !connection.isLate()).count();
        return last(ready, other -> answering > (other.isLate() ? 1 : 2) || dials.isEmpty())
                .or(() -> last(dials, dial -> isHopeless(dial, dials)))
                .or(() -> last(ready, other -> answering > 1 && !other.offer().serves()));
    }

    /** One dial always gets its full time: the oldest of those most likely to reach the leader. */
    private boolean isHopeless(NodeConnection dial, List<NodeConnection> dials) {
        List<HostPort> leaders = namedLeaders();
        Comparator<NodeConnection> likeliestFirst =
                Comparator.comparing(this::isUnlikely)
                        .thenComparing(each -> !leaders.contains(each.address));
        boolean isRepeat =
                dials.subList(0, dials.indexOf(dial)).stream()
                        .anyMatch(older -> older.address.equals(dial.address));
        return dial != Collections.min(dials, likeliestFirst)
                && ((isRepeat || isUnlikely(dial)) ? dial.isLate() : dial.isSilent())
                && (!context.endpoints().isConfigured(dial.address) || dial.hasHadTimeToConnect());
    }

    private boolean isUnlikely(NodeConnection dial) {
        return context.endpoints().isUnlikely(dial.address);
    }

    private static Optional<NodeConnection> last(
            List<NodeConnection> list, Predicate<NodeConnection> test) {
        return list.stream().filter(test).reduce((earlier, later) -> later);
    }

    /**
     * Closes what a client with an answering connection does not need.
     *
     * @param keepsSpare whether a connection to another node is wanted
     */
    void trim(NodeConnection used, boolean keepsSpare) {
        boolean isRelayed = used.offer().kind() == Offer.Kind.RELAYS;
        NodeConnection spare = keepsSpare || isRelayed ? spare(used).orElse(null) : null;
        boolean isComplete = spare == null ? !keepsSpare : !spare.isLate();
        for (NodeConnection other : all()) {
            if (other != used && other != spare && isComplete && (other.isReady() || !isRelayed)) {
                close(other);
            }
        }
    }

    /** Closes the ready connections that lead to the same node as the used one. */
    void closeDuplicatesOf(NodeConnection used) {
        others(used).filter(used::isSameNodeAs).forEach(this::close);
    }

    void close(NodeConnection connection) {
        connections.remove(connection);
        connection.close();
    }
}
