package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.Snapshots;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The front end of a leader whose cluster still has the previous format. */
class HeldFormatTest {
    private final TestLeader leader =
            new TestLeader(Snapshot.OLDEST_WRITTEN_FORMAT, Long.MAX_VALUE);
    private final TestLeader.Client client = leader.open();

    private Response finalizeUpgrade() {
        return client.ask(new Request.FinalizeUpgrade(FakeAdministration.ADMIN_SECRET));
    }

    @Test
    void nothingIsProposedUnderOldRules() {
        FakeLog log =
                new FakeLog(Snapshots.of(9, 0, 0, Snapshot.NESTING_FORMAT, List.of(), List.of()));
        TestLeader upgraded = new TestLeader(log);
        Request.OpenSession open = upgraded.opening();
        log.apply(new Command.OpenSession(open.secret(), open.ttlMillis(), open.metadata()));
        SessionId session = log.read(LockStateMachine::snapshot).sessions().get(0).id();
        TestLeader.Client early = new TestLeader.Client(upgraded.connect(), session, open.secret());
        assertThat(early.ask(new Request.Attach(session, open.secret())))
                .isInstanceOf(Response.Attached.class);
        Request acquire = early.acquiring(1, "a", LockMode.MUTEX);
        Request.CloseSession close = new Request.CloseSession(session, open.secret());

        assertThat(
                        List.of(
                                upgraded.opening(),
                                acquire,
                                close,
                                new Request.GiveUpSession(close),
                                new Request.EndSession(
                                        FakeAdministration.ADMIN_SECRET, session, "")))
                .allSatisfy(
                        request ->
                                assertThat(TestLeader.code(early.ask(request)))
                                        .isEqualTo(ErrorCode.BUSY));
        assertThat(log.<Long>read(LockStateMachine::appliedIndex)).isEqualTo(10);

        log.apply(new Command.RaiseFormat(Snapshot.OLDEST_WRITTEN_FORMAT));
        assertThat(early.ask(acquire)).isInstanceOf(Response.Granted.class);
    }

    @Test
    void finalizingRaisesTheFormat() {
        leader.log.formatOfAll = Formats.NEWEST;
        assertThat(finalizeUpgrade()).isEqualTo(new Response.Done());
        assertThat(finalizeUpgrade()).as("repeated").isEqualTo(new Response.Done());
        assertThat(leader.log.read(LockStateMachine::format)).isEqualTo(Formats.NEWEST);
    }

    @Test
    void anUpgradeIsNotFinalizedBeforeItsLastMember() {
        leader.log.formatOfAll = Snapshot.OLDEST_WRITTEN_FORMAT;
        assertThat(((Response.Refused) finalizeUpgrade()).code())
                .isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(leader.log.read(LockStateMachine::format))
                .isEqualTo(Snapshot.OLDEST_WRITTEN_FORMAT);
    }

    @Test
    void onlyAnAdministratorFinalizes() {
        leader.log.formatOfAll = Formats.NEWEST;
        assertThat(((Response.Refused) client.ask(new Request.FinalizeUpgrade("wrong"))).code())
                .isEqualTo(ErrorCode.DENIED);
    }

    @Test
    void anUpgradeIsNotFinalizedWhileAMemberIsDown() {
        leader.log.formatOfAll = Formats.NEWEST;
        leader.administration.members.add(
                new Response.MemberView(
                        new Response.Member(
                                new MemberAddresses("n3", "a:1", "a:2"), MemberState.VOTER),
                        false,
                        ""));
        assertThat(((Response.Refused) finalizeUpgrade()).message()).startsWith("cannot reach n3");
        assertThat(leader.log.read(LockStateMachine::format))
                .isEqualTo(Snapshot.OLDEST_WRITTEN_FORMAT);
    }
}
