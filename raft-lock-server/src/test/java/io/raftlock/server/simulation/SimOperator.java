package io.raftlock.server.simulation;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;

import java.util.List;

/**
 * Frees locks by force and sets quotas. It waits for no answer, and its requests can come late or
 * twice.
 */
final class SimOperator {
    private static final List<String> CLIENTS = List.of("", "sim-0", "sim-1", SimCluster.USER);
    private static final List<String> PREFIXES = List.of("", "lock-", "lock-1");
    private static final List<Quota.Resource> RESOURCES =
            List.of(Quota.Resource.SESSIONS, Quota.Resource.LOCKS, Quota.Resource.WAITERS);

    private final SimCluster cluster;
    private final Chance chance;
    private final List<SimLock> locks;

    SimOperator(SimCluster cluster, List<SimLock> locks) {
        this.cluster = cluster;
        this.locks = locks;
        chance = cluster.chance;
    }

    /** Acts now and then during that time. */
    void workFor(long millis) {
        for (long at = 0; at < millis; at += chance.between(0, 1_000)) {
            cluster.timeline.inMillis(
                    at, chance.percent(70) ? this::forceRelease : this::setQuotaForAWhile);
        }
    }

    private void forceRelease() {
        LockName name = chance.oneOf(locks).name();
        long token = 0;
        SessionId session = new SessionId(0);
        for (Grant hold : cluster.history.holds(name)) {
            token = chance.oneOf(List.of(0L, hold.token(), hold.lastToken(), hold.lastToken() + 1));
            session = chance.percent(30) ? hold.claim().session() : session;
        }
        send(
                new Command.ForceRelease(
                        name,
                        token,
                        chance.percent(50) ? 0 : chance.between(1, 2_000),
                        "stuck",
                        session));
    }

    private void setQuotaForAWhile() {
        Quota.Scope scope = chance.oneOf(List.of(Quota.Scope.values()));
        String name = chance.oneOf(scope == Quota.Scope.CLIENT ? CLIENTS : PREFIXES);
        Quota.Resource resource = chance.oneOf(RESOURCES);
        send(new Command.SetQuota(new Quota(scope, name, resource, (int) chance.between(0, 4))));
        Quota none = new Quota(scope, name, resource, Quota.UNLIMITED);
        cluster.timeline.inMillis(
                chance.between(100, 4_000), () -> send(new Command.SetQuota(none)));
    }

    private void send(Command command) {
        SimNode to = cluster.nodes.get(cluster.leaderHint());
        cluster.network.send(() -> to.request(command, null, reply -> {}));
    }
}
