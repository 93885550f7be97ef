package io.raftlock.chaos.client;

/** A workload that runs on the product's client. */
abstract class ClientWorkload implements Workload {
    final Actor actor;
    final WatchedClient client;

    ClientWorkload(Actor actor, WatchedClient client) {
        this.actor = actor;
        this.client = client;
    }
}
