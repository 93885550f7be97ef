package io.raftlock.bench.age;

import java.io.IOException;
import java.util.Locale;

/** A state that can last for days, in which a node must not use more and more resources. */
enum Phase {
    /** A new cluster waits for members that are never started. */
    BOOTSTRAP("A new cluster needs all its members"),
    /** The leader waits for the replacement of a member. */
    MEMBER_AWAITED("Waits for n3"),
    MEMBER_DOWN("Connected to peer"),
    /** The name of a member has not resolved since the others started. */
    MEMBER_UNRESOLVABLE("Connected to peer"),
    /** A member has a certificate from another authority. */
    MEMBER_REFUSED("no connection to n3.test"),
    /** An awaited member has a certificate from another authority. */
    NEWCOMER_REFUSED("no connection to n3.test"),
    NO_MAJORITY("channel init failed"),
    /** All nodes have less free space than their limit. */
    LOW_DISK("disk space is low");

    /** What one of the nodes logs in this state. */
    final String sign;

    Phase(String sign) {
        this.sign = sign;
    }

    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Brings a cluster that has never run into this state. */
    void enter(PhaseCluster cluster) throws IOException {
        switch (this) {
            case BOOTSTRAP -> cluster.node("n1").start();
            case MEMBER_AWAITED -> {
                cluster.startAll();
                cluster.replace("n3");
            }
            case MEMBER_DOWN -> {
                cluster.startAll();
                cluster.node("n3").kill();
            }
            case MEMBER_UNRESOLVABLE -> {
                cluster.startAll();
                // A running node would fall back on the last known address.
                cluster.killAll();
                cluster.resolveOnly("n1", "n2");
                cluster.node("n1").start();
                cluster.node("n2").start();
            }
            case MEMBER_REFUSED -> {
                cluster.startAll();
                cluster.node("n3").kill();
                cluster.startWithForeignCertificate("n3");
            }
            case NEWCOMER_REFUSED -> {
                cluster.startAll();
                cluster.replace("n3");
                cluster.startWithForeignCertificate("n3");
            }
            case NO_MAJORITY -> {
                cluster.startAll();
                cluster.node("n2").kill();
                cluster.node("n3").kill();
            }
            case LOW_DISK -> {
                cluster.configureAll("limits: {low-disk-mib: 1048576}");
                cluster.startAll();
            }
        }
    }
}
