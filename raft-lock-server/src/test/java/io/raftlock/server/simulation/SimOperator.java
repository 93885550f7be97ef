package io.raftlock.server.simulation;

import io.raftlock.client.Credentials;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Access;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.User;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Frees locks by force, sets quotas and renews secrets, at the leader. It waits for no answer. */
final class SimOperator {
    private static final String ADMIN = "admin";
    private static final String FIRST_SECRET = "first";
    private static final List<String> CLIENTS = List.of("", "sim-0", "sim-1", SimCluster.USER);
    private static final List<String> PREFIXES = List.of("", "lock#", "lock#1");
    private static final List<Quota.Resource> OF_PREFIXES =
            List.of(Quota.Resource.SESSIONS, Quota.Resource.LOCKS, Quota.Resource.WAITERS);
    private static final List<Quota.Resource> OF_FRONT_END =
            List.of(Quota.Resource.CONNECTIONS, Quota.Resource.REQUESTS);

    private final World world;
    private final SimCluster cluster;
    private final Chance chance;
    private final Map<String, String> secretsByHash = new HashMap<>();

    SimOperator(World world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        chance = world.chance;
    }

    /** Acts now and then during that time. */
    void workFor(long millis) {
        for (long at = 0; at < millis; at += chance.between(0, 600)) {
            world.timeline.inMillis(
                    at, chance.percent(70) ? this::forceRelease : this::setQuotaForAWhile);
        }
    }

    private void forceRelease() {
        LockName name = chance.oneOf(world.locks);
        long token = 0;
        SessionId session = null;
        for (Grant hold : world.history.holds(name)) {
            token = chance.oneOf(List.of(0L, hold.token(), hold.lastToken(), hold.lastToken() + 1));
            session =
                    !hold.isReservation() && chance.percent(30) ? hold.claim().session() : session;
        }
        long graceMillis = chance.percent(50) ? 0 : chance.between(1, 2_000);
        Request.ForceRelease force =
                new Request.ForceRelease(
                        ADMIN,
                        name,
                        token,
                        graceMillis % 2 == 1 ? Request.ForceRelease.UNTIL_HEARD : graceMillis,
                        "stuck");
        Request request = session == null ? force : force.ofSession(session);
        world.timeline.inMillis(
                chance.percent(80) ? 0 : chance.between(0, 500), () -> send(request));
    }

    private void setQuotaForAWhile() {
        boolean isOfClient = chance.percent(50);
        Quota quota =
                new Quota(
                        isOfClient ? Quota.Scope.CLIENT : Quota.Scope.PREFIX,
                        chance.oneOf(isOfClient ? CLIENTS : PREFIXES),
                        chance.oneOf(isOfClient && chance.percent(25) ? OF_FRONT_END : OF_PREFIXES),
                        (int) chance.between(0, 4));
        send(new Request.SetQuota(ADMIN, quota));
        world.timeline.inMillis(chance.between(100, 3_000), () -> lift(quota));
    }

    void liftAllQuotas() {
        world.history.state().quotas().forEach(this::lift);
    }

    private void lift(Quota quota) {
        Quota none = new Quota(quota.scope(), quota.name(), quota.resource(), Quota.UNLIMITED);
        send(new Request.SetQuota(ADMIN, none));
    }

    /** Renews the secret of the programs' user. The first times, there is no such user yet. */
    void withdrawUser() {
        if (cluster.leader() == null) {
            return;
        }
        Access access = cluster.leader().read(LockStateMachine::access);
        String secret = access.isOn() ? "secret-" + secretsByHash.size() : FIRST_SECRET;
        String hash = Login.hash(secret);
        secretsByHash.put(hash, secret);
        UserChange change =
                access.isOn()
                        ? new UserChange.Renew(SimCluster.USER, hash)
                        : access.find(User.ANYONE.name()) == null
                                ? new UserChange.Add(User.ANYONE.name(), "")
                                : new UserChange.Add(SimCluster.USER, hash);
        send(new Request.ChangeUser(ADMIN, change));
    }

    /** Returns those that are valid now, or will be first. */
    Credentials credentials() {
        String secret =
                world.history
                        .user()
                        .map(user -> secretsByHash.get(user.secretHash()))
                        .orElse(FIRST_SECRET);
        return new Credentials(SimCluster.USER, secret);
    }

    private void send(Request request) {
        SimNode leader = cluster.leader();
        if (leader != null && leader.isAvailable()) {
            VirtualNode<?>.Connection connection = leader.accept(answer -> {}, () -> {});
            Request hello =
                    new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION);
            connection.receive(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 1, hello));
            connection.receive(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 2, request));
            connection.close();
        }
    }
}
