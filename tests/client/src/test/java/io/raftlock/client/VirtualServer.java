package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.memory.MemoryLog;
import io.raftlock.server.simulation.Scheduler;
import io.raftlock.server.simulation.VirtualNode;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The real front end, session ticker and state machine behind a {@link ScriptedCluster}. Tests read
 * its state here, and act as operators and as other clients. All on the loop.
 */
final class VirtualServer {
    private static final ClientMetadata STRANGER = new ClientMetadata("stranger", "host", 1);

    private final Scheduler scheduler;
    private VirtualNode<MemoryLog> node;
    private long strangers;

    VirtualServer(Scheduler scheduler) {
        this.scheduler = scheduler;
        startEmpty();
    }

    /** Starts without any state, as the leader. */
    void startEmpty() {
        node = VirtualNode.alone("leader:1", scheduler);
    }

    VirtualNode<MemoryLog> node() {
        return node;
    }

    /** A stranger takes the lock, or gets in line for it, in a session that lives for a day. */
    void strangerLocks(String name) {
        SessionSecret secret = new SessionSecret(0, ++strangers);
        Command open =
                new Command.OpenSession(secret, ProtocolLimits.MAX_SESSION_TTL_MILLIS, STRANGER);
        SessionId session = ((Outcome.SessionOpened) apply(open)).session();
        LockRequest lock = new LockRequest(new LockName(name), 1, 0, "stranger");
        apply(Command.of(new Request.Acquire(session, 1, 0, true, lock)));
    }

    void strangerUnlocks(String name) {
        SessionId holder = holds(name).get(0).claim().session();
        assertThat(session(holder).metadata()).as("the holder").isEqualTo(STRANGER);
        apply(new Command.CloseSession(holder, session(holder).secret()));
    }

    void expire(SessionId session) {
        assertThat(node.log().expire(session)).as("the session was open").isTrue();
    }

    void forceRelease(String name, Duration grace, String reason) {
        apply(new Command.ForceRelease(new LockName(name), 0, grace.toMillis(), reason));
    }

    /** The first user turns access control on, and may do everything. */
    void addUser(String name, String secret) {
        apply(new Command.ChangeUser(new UserChange.Add(name, Login.hash(secret))));
    }

    void setMembers(String... addresses) {
        List<MemberRecord> voters =
                Stream.of(addresses).map(each -> new MemberRecord(each, "", 0, "", each)).toList();
        long version = read(LockStateMachine::membership).version();
        apply(new Command.SetMembership(new Membership(version, 0, voters, List.of())));
    }

    Outcome apply(Command command) {
        Outcome outcome = node.log().apply(command);
        assertThat(outcome).isNotInstanceOf(Outcome.Refused.class);
        return outcome;
    }

    long clockMillis() {
        return node.clusterMillis();
    }

    List<SessionRecord> sessions() {
        return read(LockStateMachine::snapshot).sessions();
    }

    SessionRecord session(SessionId id) {
        return sessions().stream().filter(each -> each.id().equals(id)).findAny().orElseThrow();
    }

    boolean isHeld(String name) {
        return !holds(name).isEmpty();
    }

    boolean isHeldBy(SessionId session, String name) {
        return holds(name).stream().anyMatch(hold -> hold.claim().session().equals(session));
    }

    int waiters(String name) {
        return read(state -> state.waiterCount(new LockName(name)));
    }

    private List<Grant> holds(String name) {
        return read(state -> state.lock(new LockName(name)))
                .map(LockRecord::holds)
                .orElse(List.of());
    }

    private <T> T read(Function<LockStateMachine, T> reader) {
        return node.log().read(reader);
    }
}
