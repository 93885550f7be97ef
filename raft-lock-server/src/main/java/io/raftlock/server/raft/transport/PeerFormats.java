package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.ToIntFunction;

/**
 * The newest format of entries and snapshots that each peer can read, as reported by that peer. A
 * peer is asked again on every new connection, since it may have been restarted with another
 * version. Thread-safe.
 */
public final class PeerFormats {
    private final int newestFormat;
    private final ConcurrentMap<Endpoint, Support> formats = new ConcurrentHashMap<>();
    private volatile int upgradeLimit;

    /**
     * The formats that a peer supports.
     *
     * @param upgradeLimit the highest format to which the peer allows an automatic upgrade
     */
    private record Support(int newest, int upgradeLimit) {
        static final Support UNKNOWN = new Support(0, 0);
    }

    /**
     * Creates a table with no known peers.
     *
     * @param newestFormat the newest format that this node reads
     */
    public PeerFormats(int newestFormat) {
        this.newestFormat = newestFormat;
        upgradeLimit = newestFormat;
    }

    /**
     * Prevents automatic upgrades beyond the given format, by advertising it to the peers as this
     * node's upgrade limit.
     */
    public void hold(int format) {
        upgradeLimit = Math.min(newestFormat, format);
    }

    int upgradeLimit() {
        return upgradeLimit;
    }

    /** Returns the newest format that this node reads. */
    int newestFormat() {
        return newestFormat;
    }

    boolean isKnown(Endpoint peer) {
        return formats.containsKey(peer);
    }

    void set(Endpoint peer, int format, int peerLimit) {
        formats.put(peer, new Support(format, peerLimit));
    }

    void forget(Endpoint peer) {
        formats.remove(peer);
    }

    /**
     * Returns the newest format that this node and all {@code peers} can read, or 0 if any peer's
     * format is unknown.
     */
    public int ofAll(Collection<Endpoint> peers) {
        return lowest(newestFormat, peers, Support::newest);
    }

    /**
     * Returns the newest format that all nodes can read and that exceeds no node's {@linkplain
     * #hold upgrade limit}, or 0 if any peer's format is unknown.
     */
    public int unheldOfAll(Collection<Endpoint> peers) {
        return lowest(upgradeLimit, peers, Support::upgradeLimit);
    }

    private int lowest(int ownFormat, Collection<Endpoint> peers, ToIntFunction<Support> format) {
        return peers.stream()
                .map(peer -> formats.getOrDefault(peer, Support.UNKNOWN))
                .mapToInt(format)
                .reduce(ownFormat, Math::min);
    }
}
