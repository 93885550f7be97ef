package io.raftlock.server.simulation;

import static io.raftlock.protocol.Request.ForceRelease.UNTIL_HEARD;

import io.raftlock.client.Credentials;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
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
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.User;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ends holds and sessions, sets quotas and changes users, at the leader. It waits for no answer.
 */
final class SimOperator {
    private static final String ADMIN = "admin";
    private static final String FIRST_SECRET = "first";
    private static final List<String> CLIENTS = List.of("", "sim-0", "sim-1", SimCluster.USER);
    private static final List<String> PREFIXES = List.of("", "lock#", "lock#1");
    private static final List<Quota.Resource> OF_PREFIXES =
            List.of(Quota.Resource.SESSIONS, Quota.Resource.LOCKS, Quota.Resource.WAITERS);
    private static final List<Quota.Resource> OF_FRONT_END =
            List.of(Quota.Resource.CONNECTIONS, Quota.Resource.REQUESTS);

    private static final long RESISTING_PAUSE_MILLIS = 250;
    private static final int MAX_RESISTING_ROUNDS = 1_000;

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
                    at, chance.percent(70) ? this::endSomething : this::setQuotaForAWhile);
        }
    }

    private void endSomething() {
        List<SessionRecord> sessions = world.history.state().sessions();
        if (chance.percent(8) && !sessions.isEmpty()) {
            endSession(chance.oneOf(sessions).id());
        } else if (chance.percent(10)) {
            deleteReservations();
        } else {
            forceRelease();
        }
    }

    /** Takes away all that the session holds, with one command or another. */
    void evict(SessionId session) {
        if (chance.percent(60)) {
            endSession(session);
            return;
        }
        for (LockName name : world.locks) {
            send(new Request.ForceRelease(ADMIN, name, 0, UNTIL_HEARD, "stuck", session));
        }
    }

    private long anyGraceMillis() {
        return chance.percent(75) ? UNTIL_HEARD : chance.oneOf(List.of(0L, 300L, 5_000L));
    }

    private void endSession(SessionId session) {
        if (world.history.state().format() >= Snapshot.ENDINGS_FORMAT) {
            send(new Request.EndSession(ADMIN, session, "stuck", anyGraceMillis()));
            resist(session);
        }
    }

    private void deleteReservations() {
        for (LockName name : world.locks) {
            if (world.history.holds(name).stream().anyMatch(Grant::isReservation)
                    && world.schedule.workload().hasReservations()) {
                send(new Request.ForceDelete(ADMIN, List.of(name), "stuck", anyGraceMillis()));
            }
        }
    }

    /** Often has somebody with the session's secret do everything that would keep it alive. */
    private void resist(SessionId id) {
        if (chance.percent(60)) {
            world.history.state().sessions().stream()
                    .filter(session -> session.id().equals(id))
                    .forEach(session -> resistLater(session, MAX_RESISTING_ROUNDS));
        }
    }

    private void resistLater(SessionRecord session, int rounds) {
        SessionId id = session.id();
        if (rounds == 0 || world.history.isEnded(id)) {
            return;
        }
        if (world.history.isMarked(id)) {
            LockRequest lock = new LockRequest(world.locks.get(0), 1, 0, "");
            send(
                    new Request.Attach(id, session.secret()),
                    new Request.KeepAlive(id, List.of()),
                    new Request.Acquire(id, Integer.MAX_VALUE, 0, true, lock));
        }
        world.timeline.inMillis(RESISTING_PAUSE_MILLIS, () -> resistLater(session, rounds - 1));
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
                        graceMillis % 2 == 1 ? UNTIL_HEARD : graceMillis,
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

    /**
     * Renews the secret of the programs' user, or removes the anonymous one. The first times, there
     * are no users yet.
     */
    void withdrawUser() {
        if (cluster.leader() == null) {
            return;
        }
        Access access = cluster.leader().read(LockStateMachine::access);
        if (access.isOn()
                && access.find(User.ANYONE.name()) != null
                && !world.schedule.has(Schedule.Trait.GATEWAYS)
                && chance.percent(50)) {
            endSessionsOf(new UserChange.Remove(User.ANYONE.name()), User.ANYONE);
            return;
        }

        String secret = access.isOn() ? "secret-" + secretsByHash.size() : FIRST_SECRET;
        String hash = Login.hash(secret);
        secretsByHash.put(hash, secret);
        if (access.isOn()) {
            endSessionsOf(
                    new UserChange.Renew(SimCluster.USER, hash), access.find(SimCluster.USER));
        } else if (access.find(User.ANYONE.name()) == null) {
            send(new Request.ChangeUser(ADMIN, new UserChange.Add(User.ANYONE.name(), "")));
        } else {
            send(new Request.ChangeUser(ADMIN, new UserChange.Add(SimCluster.USER, hash)));
        }
    }

    private void endSessionsOf(UserChange change, User user) {
        send(new Request.ChangeUser(ADMIN, change, anyGraceMillis()));
        world.history.state().sessions().stream()
                .filter(session -> session.user() == user.id())
                .forEach(session -> resist(session.id()));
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

    private void send(Request... requests) {
        SimNode leader = cluster.leader();
        if (leader != null && leader.isAvailable()) {
            VirtualNode<?>.Connection connection = leader.accept(answer -> {}, () -> {});
            Request hello =
                    new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION);
            connection.receive(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 1, hello));
            long callId = 2;
            for (Request request : requests) {
                connection.receive(
                        new RequestFrame(ProtocolLimits.DEFAULT_GROUP, callId++, request));
            }
            connection.close();
        }
    }
}
