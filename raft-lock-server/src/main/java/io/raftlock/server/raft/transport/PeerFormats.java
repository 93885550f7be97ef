package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.ToIntFunction;

/**
 * The newest format of entries and snapshots that each peer reads, as it says itself. Each peer is
 * asked after every connect, since it may have been restarted with another version. For use by any
 * thread.
 */
public final class PeerFormats {
    private final int own;
    private final ConcurrentMap<Endpoint, Support> formats = new ConcurrentHashMap<>();
    private volatile int limit;

    /**
     * @param limit above which only an operator may raise the format
     */
    private record Support(int newest, int limit) {
        static final Support UNKNOWN = new Support(0, 0);
    }

    /**
     * Creates the formats that one node knows.
     *
     * @param own the newest format that this node reads
     */
    public PeerFormats(int own) {
        this.own = own;
        limit = own;
    }

    /** Sets the limit that this node tells its peers. */
    public void hold(int format) {
        limit = Math.min(own, format);
    }

    int limit() {
        return limit;
    }

    int own() {
        return own;
    }

    boolean isKnown(Endpoint peer) {
        return formats.containsKey(peer);
    }

    void set(Endpoint peer, int format, int itsLimit) {
        formats.put(peer, new Support(format, itsLimit));
    }

    void forget(Endpoint peer) {
        formats.remove(peer);
    }

    /**
     * Returns the newest format that this node and those peers read, or 0 if that of any peer is
     * unknown.
     */
    public int ofAll(Collection<Endpoint> peers) {
        return lowest(own, peers, Support::newest);
    }

    /** Returns the same, within the limits of all. */
    public int unheldOfAll(Collection<Endpoint> peers) {
        return lowest(limit, peers, Support::limit);
    }

    private int lowest(int ofThisNode, Collection<Endpoint> peers, ToIntFunction<Support> format) {
        return peers.stream()
                .map(peer -> formats.getOrDefault(peer, Support.UNKNOWN))
                .mapToInt(format)
                .reduce(ofThisNode, Math::min);
    }
}
