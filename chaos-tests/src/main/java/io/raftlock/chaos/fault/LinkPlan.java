package io.raftlock.chaos.fault;

import io.raftlock.chaos.net.Link;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.net.Shape;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Combines the effects of all faults on links. Faults can end in any order, and a link works again
 * after the last fault that cut it has ended. Owned by the driver's thread.
 */
public final class LinkPlan {
    private final Network network;
    private final Map<Object, Set<Link>> cuts = new LinkedHashMap<>();
    private final Map<Object, Map<Link, Shape>> shapes = new LinkedHashMap<>();
    private final Map<Object, Set<Link>> refusals = new LinkedHashMap<>();

    public LinkPlan(Network network) {
        this.network = network;
    }

    public Network network() {
        return network;
    }

    /** Sets the links that a fault cuts. */
    public void cut(Object fault, Set<Link> links) {
        cuts.put(fault, Set.copyOf(links));
        network.cut(union(cuts));
    }

    /** Sets the links on which a fault refuses new connections. */
    public void refuse(Object fault, Set<Link> links) {
        refusals.put(fault, Set.copyOf(links));
        network.refuse(union(refusals));
    }

    private static Set<Link> union(Map<Object, Set<Link>> byFault) {
        Set<Link> all = new HashSet<>();
        byFault.values().forEach(all::addAll);
        return all;
    }

    /**
     * Sets the links that a fault shapes. If several faults shape a link, the latest one applies.
     */
    public void shape(Object fault, Map<Link, Shape> links) {
        shapes.put(fault, Map.copyOf(links));
        Map<Link, Shape> all = new HashMap<>();
        shapes.values().forEach(all::putAll);
        network.shape(all);
    }

    /** Removes all effects of a fault. */
    public void mend(Object fault) {
        if (cuts.containsKey(fault)) {
            cut(fault, Set.of());
            cuts.remove(fault);
        }
        if (refusals.remove(fault) != null) {
            network.refuse(union(refusals));
        }
        if (shapes.containsKey(fault)) {
            shape(fault, Map.of());
            shapes.remove(fault);
        }
    }
}
