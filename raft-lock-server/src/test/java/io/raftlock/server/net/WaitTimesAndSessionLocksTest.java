package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.net.TestLeader.Client;

import org.junit.jupiter.api.Test;

import java.util.List;

/** What the leader tells of waits, and of the locks of one session. */
class WaitTimesAndSessionLocksTest {
    private static final LockName BUSY = new LockName("busy");

    private final TestLeader leader = new TestLeader();
    private final Client first = leader.open();
    private final Client second = leader.open();

    private static long waitingSince(Response details) {
        return ((Response.LockDetails) details).waiters().get(0).sinceMillis();
    }

    private Response.Waits locksOfSecond(TestClient line) {
        return (Response.Waits) line.ask(new Request.ListLocksOfSession("", second.session()));
    }

    private static List<String> rows(Response.Waits answer) {
        return answer.locks().stream()
                .map(lock -> lock.name().value() + (lock.holders().isEmpty() ? " waits" : " holds"))
                .toList();
    }

    @Test
    void onlyThoseWhoExpectItAreToldWhenAWaitBegan() {
        first.acquire(1, "busy", LockMode.MUTEX);
        second.acquire(1, "busy", LockMode.MUTEX);
        Request inspect = new Request.InspectLock("", BUSY);

        assertThat(waitingSince(first.ask(inspect))).isPositive();
        assertThat(waitingSince(first.ask(new Request.DescribeLock(BUSY)))).isZero();
    }

    @Test
    void aSessionsListHasItsWaitsAndItsOwnShareOfALock() {
        first.acquire(1, "busy", LockMode.MUTEX);
        first.acquire(2, "shared", LockMode.READ);
        second.acquire(1, "shared", LockMode.READ);
        second.acquire(2, "busy", LockMode.MUTEX);

        Response.Waits answer = locksOfSecond(first.line());

        assertThat(rows(answer)).containsExactly("busy waits", "shared holds");
        assertThat(answer.locks().get(1).holders().get(0).session()).isEqualTo(second.session());
        assertThat(answer.isComplete()).isTrue();
    }

    @Test
    void aListThatDoesNotFitSaysSo() {
        for (int number = 1; number <= 200; number++) {
            second.acquire(number, "x".repeat(500) + number, LockMode.MUTEX);
        }

        assertThat(locksOfSecond(first.line()).isComplete()).isFalse();
    }

    @Test
    void aListHasOnlyWhatTheCallerMayInspect() {
        second.acquire(1, "stock", LockMode.MUTEX);
        second.acquire(2, "wages", LockMode.MUTEX);
        for (UserChange change :
                List.of(
                        new UserChange.Add("anyone", ""),
                        new UserChange.Add("ops", Login.hash("of ops")),
                        new UserChange.Add("support", Login.hash("of support")),
                        new UserChange.Grant(
                                "support", new Right(Right.Action.INSPECT, "stock")))) {
            leader.log.apply(new Command.ChangeUser(change));
        }

        assertThat(rows(locksOfSecond(leader.connect(new Login("support", "of support")))))
                .containsExactly("stock holds");
    }
}
