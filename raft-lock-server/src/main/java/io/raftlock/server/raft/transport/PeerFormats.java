package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.ToIntFunction;

/**
 * The newest format of entries and snapshots that each peer reports it can read. Each peer is asked
 * after every connect, since it may have been restarted with another version. Thread-safe.
 */
public final class PeerFormats {
    private final int newestFormat;
    private final ConcurrentMap<Endpoint, Support> formats = new ConcurrentHashMap<>();
    private volatile int limit;

    /**
     * The formats that a peer supports.
     *
     * @param limit the highest format to which it allows an automatic upgrade
     */
    private record Support(int newest, int limit) {
        static final Support UNKNOWN = new Support(0, 0);
    }

    /**
     * Creates a table with no known peers.
     *
     * @param newestFormat the newest format that this node reads
     */
    public PeerFormats(int newestFormat) {
        this.newestFormat = newestFormat;
        limit = newestFormat;
    }

    /** Sets the limit on automatic format upgrades that this node advertises to its peers. */
    public void hold(int format) {
        limit = Math.min(newestFormat, format);
    }

    int limit() {
        return limit;
    }

    /** Returns the newest format that this node reads. */
    int own() {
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

    /** Like {@link #ofAll}, but capped by each node's limit on automatic upgrades. */
    public int unheldOfAll(Collection<Endpoint> peers) {
        return lowest(limit, peers, Support::limit);
    }

    private int lowest(int ownFormat, Collection<Endpoint> peers, ToIntFunction<Support> format) {
        return peers.stream()
                .map(peer -> formats.getOrDefault(peer, Support.UNKNOWN))
                .mapToInt(format)
                .reduce(ownFormat, Math::min);
    }
}
