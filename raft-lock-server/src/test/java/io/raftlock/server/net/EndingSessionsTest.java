package io.raftlock.server.net;

import static io.raftlock.protocol.Request.ForceRelease.UNTIL_HEARD;
import static io.raftlock.server.net.FakeAdministration.ADMIN_SECRET;
import static io.raftlock.server.net.TestLeader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.net.TestLeader.Client;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** What clients and operators are told while an operator ends a hold. */
class EndingSessionsTest {

    private static final LockName A = new LockName("a");

    private TestLeader leader;
    private Client holder;
    private long token;

    EndingSessionsTest() {
        begin(Snapshot.ENDINGS_FORMAT);
    }

    private void begin(int format) {
        leader = new TestLeader(format, Long.MAX_VALUE);
        holder = leader.open();
        token = ((Response.Granted) holder.acquire(1, "a", LockMode.MUTEX)).grant().token();
    }

    private Response operate(Request request) {
        return leader.connect().ask(request);
    }

    private Response endSession(long graceMillis) {
        return operate(new Request.EndSession(ADMIN_SECRET, holder.session(), "", graceMillis));
    }

    private Response news() {
        return new Response.SessionEnded(holder.session(), EndReason.SESSION_CLOSED);
    }

    /** Returns a connection that has missed all pushes so far. */
    private Client reconnect() {
        Client client = new Client(leader.connect(), holder.session(), holder.secret());
        assertThat(client.ask(new Request.Attach(holder.session(), holder.secret())))
                .isInstanceOf(Response.Attached.class);
        return client;
    }

    private void reserve() {
        holder.ask(new Request.DetachHold(holder.session(), 2, 0, A, 1, token, 60_000, 7));
    }

    @Test
    void theClientIsToldAtOnceAndOthersSeeThatTheLockIsBeingReleased() {
        assertThat(endSession(UNTIL_HEARD)).isInstanceOf(Response.SessionClosed.class);

        assertThat(holder.line().push()).isEqualTo(news());
        assertThat((Response.LockHeld) operate(new Request.Describe(A)))
                .matches(Response.LockHeld::isBeingReleased);
        assertThat(
                        ((Response.Sessions) operate(new Request.ListSessions(ADMIN_SECRET, "", 9)))
                                .sessions())
                .singleElement()
                .matches(SessionSummary::isEnding);
    }

    @Test
    void aKeepAliveIsRefused() {
        endSession(UNTIL_HEARD);
        Client client = reconnect();

        assertThat(code(client.ask(new Request.KeepAlive(holder.session(), List.of()))))
                .isEqualTo(ErrorCode.SESSION_EXPIRED);
        assertThat(client.line().push()).isEqualTo(news());
    }

    @Test
    void aResponseThatWouldRenewTheLeaseComesWithTheNews() {
        endSession(UNTIL_HEARD);
        Client client = reconnect();

        assertThat(client.ask(new Request.CancelAcquire(holder.session(), 2, 0, 99)))
                .isInstanceOf(Response.Cancelled.class);
        assertThat(client.line().push()).isEqualTo(news());
    }

    @Test
    void aNewConnectionHearsOfAForcedReleaseBeforeItsLeaseIsRenewed() {
        operate(new Request.ForceRelease(ADMIN_SECRET, A, 0, UNTIL_HEARD, ""));

        assertThat(reconnect().line().push())
                .isEqualTo(new Response.Recall(1, token, Response.Recall.AT_ONCE, ""));
    }

    @Test
    void aForcedReleaseThatIsCommittedLateLetsTheClusterClockRun() {
        leader.clock.cluster().start(1, 0, leader.clock.nanos());
        leader.log.delay();
        leader.connect().send(0, 50, new Request.ForceRelease(ADMIN_SECRET, A, 0, UNTIL_HEARD, ""));

        leader.skippedNanos += Duration.ofSeconds(5).toNanos();

        assertThat(leader.clock.clusterMillis()).isGreaterThanOrEqualTo(5_000);
    }

    @Test
    void aDeleteThatNamesAReservationDeletesNothingWithoutAGracePeriod() {
        reserve();
        holder.countDown(3, "latch");
        List<LockName> names = List.of(new LockName("latch"), A);

        assertThat(code(operate(new Request.ForceDelete(ADMIN_SECRET, names, ""))))
                .isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(operate(new Request.ForceDelete(ADMIN_SECRET, names, "", 0)))
                .isEqualTo(new Response.Deleted(2));
    }

    @Test
    void format9RefusesAGracePeriodThatItCannotKeep() {
        begin(Snapshot.SAFE_DEFAULTS_FORMAT);
        assertThat(code(endSession(5_000))).isEqualTo(ErrorCode.CHANGE_REFUSED);
        reserve();
        assertThat(code(operate(new Request.ForceDelete(ADMIN_SECRET, List.of(A), "", 5_000))))
                .isEqualTo(ErrorCode.CHANGE_REFUSED);

        assertThat(operate(new Request.ForceDelete(ADMIN_SECRET, List.of(A), "", 0)))
                .isEqualTo(new Response.Deleted(1));
        assertThat(endSession(0)).isInstanceOf(Response.SessionClosed.class);
    }
}
