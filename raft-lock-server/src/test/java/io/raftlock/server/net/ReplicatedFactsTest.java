package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientAddresses;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.lock.MembershipStep;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.Snapshots;
import io.raftlock.server.session.KeepAliveReply;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** What clients are told of the cluster itself: its members, and that it was restored. */
class ReplicatedFactsTest {
    private static final long EPOCH_BASE = 1L << 40;
    private static final Request DESCRIBE = new Request.Describe(new LockName("orders/42"));
    private static final Request OPEN =
            new Request.OpenSession(
                    new SessionSecret(0, 1), 5_000, new ClientMetadata("test", "localhost", 1));

    private static TestClient clientOf(FakeLog log) {
        log.apply(new Command.RaiseFormat(Snapshot.OLDEST_WRITTEN_FORMAT));
        return new TestLeader(log).connect();
    }

    private static MemberRecord member(int number) {
        return new MemberRecord("n" + number, "", 0, "raft:" + number, "client:" + number);
    }

    /** Sets the members, and returns their version. */
    private static long setMembers(FakeLog log, Membership members) {
        log.apply(new Command.SetMembership(members));
        return log.read(state -> state.membership().version());
    }

    @Test
    void aClientThatAsksForTheMembersGetsThemOnceForEachChange() {
        FakeLog log = new FakeLog();
        TestClient client = clientOf(log);
        SessionId session = ((Response.SessionOpened) client.ask(OPEN)).session();
        for (Request each : List.of(DESCRIBE, new Request.KeepAlive(session, List.of()))) {
            assertThat(client.ask(each, 0).members()).as("not known yet").isNull();
        }
        long version =
                setMembers(
                        log,
                        Membership.of(List.of(member(1), member(2)))
                                .withSteps(List.of(new MembershipStep.Add(member(3)))));
        ClientAddresses members =
                new ClientAddresses(version, List.of("client:1", "client:2", "client:3"));
        for (Request each : List.of(DESCRIBE, new Request.KeepAlive(session, List.of()))) {
            assertThat(client.ask(each, 0).members()).isEqualTo(members);
            assertThat(client.ask(each, version).members()).isNull();
            assertThat(client.ask(each, RequestFrame.NOT_ASKED).members()).isNull();
            assertThat(client.ask(each, version + 9).members())
                    .as("the client knows those of a cluster that was restored")
                    .isEqualTo(members);
        }
    }

    @Test
    void theAddressesAlwaysFitIntoAnAnswer() {
        FakeLog log = new FakeLog();
        MemberRecord tooLong = new MemberRecord("n0", "", 0, "raft:1", "x".repeat(512) + ":1");
        List<MemberRecord> many =
                IntStream.rangeClosed(0, 20)
                        .mapToObj(number -> number == 0 ? tooLong : member(number))
                        .toList();
        setMembers(log, Membership.of(many));
        assertThat(clientOf(log).ask(DESCRIBE, 0).members().addresses())
                .hasSize(16)
                .startsWith("client:1");
    }

    private static FakeLog restored(long graceEndMillis) {
        return new FakeLog(
                Snapshots.of(
                        1,
                        0,
                        EPOCH_BASE,
                        graceEndMillis,
                        Snapshot.OLDEST_WRITTEN_FORMAT,
                        Membership.UNKNOWN,
                        List.of(),
                        List.of()));
    }

    @Test
    void inTheGracePeriodAfterARestoreNoSessionIsOpened() {
        FakeLog log = restored(30_000);
        TestLeader leader = new TestLeader(log);
        leader.clock.cluster().start(1, 17_500, System.nanoTime());
        leader.clock.cluster().stop(System.nanoTime());
        Response.Refused refused = (Response.Refused) leader.connect().ask(OPEN);
        assertThat(refused.code()).isEqualTo(ErrorCode.BUSY);
        assertThat(refused.message()).contains("restored").contains("another 13 s");
        long appliedIndex = log.read(LockStateMachine::appliedIndex);
        assertThat(appliedIndex).as("nothing was logged").isEqualTo(1);
    }

    @Test
    void whoAttachesToASessionFromBeforeARestoreIsToldSo() {
        TestLeader leader = new TestLeader(restored(0));
        TestClient client = leader.connect();
        leader.keepAlives = KeepAliveReply::expired;
        assertThat(messageOf(client, EPOCH_BASE)).contains("restored");
        assertThat(messageOf(client, EPOCH_BASE + 1)).doesNotContain("restored");
        TestLeader neverRestored = new TestLeader();
        neverRestored.keepAlives = KeepAliveReply::expired;
        assertThat(messageOf(neverRestored.connect(), 1)).doesNotContain("restored");
    }

    private static String messageOf(TestClient client, long session) {
        Response answer =
                client.ask(new Request.Attach(new SessionId(session), new SessionSecret(0, 1)));
        assertThat(((Response.Refused) answer).code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
        return ((Response.Refused) answer).message();
    }
}
