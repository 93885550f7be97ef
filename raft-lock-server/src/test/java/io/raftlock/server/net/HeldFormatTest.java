package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;

/** The front end of a leader whose cluster still has the previous format. */
class HeldFormatTest {
    private final TestLeader leader = new TestLeader(Snapshot.LIFETIMES_FORMAT, Long.MAX_VALUE);
    private final TestLeader.Client client = leader.open(ProtocolLimits.NEWEST_VERSION);

    private Response finalizeUpgrade() {
        return client.ask(new Request.FinalizeUpgrade(FakeAdministration.ADMIN_SECRET));
    }

    private long loggedHintOf(long number) {
        Request.Acquire acquire = client.acquiring(number, "lock/" + number, LockMode.MUTEX);
        assertThat(client.ask(ExtraTerms.NONE.with(ExtraTerm.NESTED_IN, 9).addTo(acquire)))
                .isInstanceOf(Response.Granted.class);
        return leader.log
                .read(state -> state.requests().claim(client.session(), number))
                .orElseThrow()
                .extras()
                .get(ExtraTerm.NESTED_IN);
    }

    @Test
    void newFieldsAreStrippedUntilTheUpgradeIsFinal() {
        leader.log.formatOfAll = Formats.NEWEST;
        assertThat(loggedHintOf(1)).isZero();
        assertThat(finalizeUpgrade()).isEqualTo(new Response.Done());
        assertThat(finalizeUpgrade()).as("repeated").isEqualTo(new Response.Done());
        assertThat(loggedHintOf(2)).isEqualTo(9);
    }

    @Test
    void anUpgradeIsNotFinalizedBeforeItsLastMember() {
        leader.log.formatOfAll = Snapshot.LIFETIMES_FORMAT;
        assertThat(((Response.Refused) finalizeUpgrade()).code())
                .isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(leader.log.read(LockStateMachine::format)).isEqualTo(Snapshot.LIFETIMES_FORMAT);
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
        assertThat(leader.log.read(LockStateMachine::format)).isEqualTo(Snapshot.LIFETIMES_FORMAT);
    }
}
