package io.raftlock.server.net;

import static io.raftlock.server.net.FakeAdministration.ADMIN_SECRET;
import static io.raftlock.server.net.TestLeader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.StoredSummary;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.net.TestLeader.Client;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Refused waits, and the requests that list and delete stored entries. */
class StoredEntriesTest {
    private static final Login BILLING = new Login("billing", "of billing");

    private final TestLeader leader = new TestLeader();
    private final Client client = leader.open();

    private static Response.Stored page(TestClient line, String prefix, String cursor, int most) {
        return (Response.Stored) line.ask(new Request.ListStored("", prefix, cursor, most));
    }

    /** Returns the names on all pages. */
    private static List<String> stored(TestClient line, String prefix, int most) {
        List<String> names = new ArrayList<>();
        String cursor = "";
        do {
            Response.Stored page = page(line, prefix, cursor, most);
            page.entries().forEach(entry -> names.add(entry.name().value()));
            cursor = page.cursor();
            assertThat(cursor.isEmpty() || names.contains(cursor)).isTrue();
        } while (!cursor.isEmpty() && names.size() < 10_000);
        return names;
    }

    private static Request deleting(String secret, String... names) {
        return new Request.ForceDelete(secret, Stream.of(names).map(LockName::new).toList(), "");
    }

    private TestClient userWith(Right... rights) {
        leader.log.apply(new Command.ChangeUser(new UserChange.Add("anyone", "")));
        leader.log.apply(new Command.ChangeUser(new UserChange.Add("ops", Login.hash("of ops"))));
        leader.log.apply(
                new Command.ChangeUser(
                        new UserChange.Add("billing", Login.hash(BILLING.secret()))));
        for (Right right : rights) {
            leader.log.apply(new Command.ChangeUser(new UserChange.Grant("billing", right)));
        }
        return leader.connect(BILLING);
    }

    @Test
    void aWaiterIsToldThatItsSemaphoreHasShrunk() {
        client.acquire(1, "pool", LockMode.semaphore(1, 3));
        client.acquire(2, "pool", LockMode.semaphore(3, 3));

        client.resize(3, "pool", 2);

        assertThat(client.line().push())
                .isInstanceOfSatisfying(
                        Response.WaitRefused.class,
                        refused -> {
                            assertThat(refused.number()).isEqualTo(2);
                            assertThat(refused.why().code()).isEqualTo(ErrorCode.TOO_MANY_PERMITS);
                        });
        assertThat(code(client.acquire(4, "pool", LockMode.semaphore(3, 3))))
                .isEqualTo(ErrorCode.TOO_MANY_PERMITS);
    }

    @Test
    void aWaiterIsToldThatItsRightWasRevoked() {
        Right everything = new Right(Right.Action.ACQUIRE, "");
        Client holder = leader.open(userWith(everything));
        Client waiter = leader.open();
        holder.acquire(1, "a", LockMode.MUTEX);
        waiter.acquire(1, "a", LockMode.MUTEX);

        leader.log.apply(new Command.ChangeUser(new UserChange.Revoke("anyone", everything)));

        Response.Refused why = ((Response.WaitRefused) waiter.line().push()).why();
        assertThat(why.code()).isEqualTo(ErrorCode.DENIED);
        assertThat(why.message()).contains("lost the right to acquire");
    }

    @Test
    void entriesAreListedWithTheirLifetimesUntilTheyAreDeleted() {
        SessionId session = client.session();
        LockName latch = new LockName("a");
        LockName pool = new LockName("b");
        client.ask(new Request.CountDown(session, 1, 0, latch, 3, 1, 60_000));
        client.ask(new Request.ResizeSemaphore(session, 2, 0, pool, 5, 70_000));

        assertThat(page(client.line(), "", "", 10).entries())
                .containsExactly(
                        new StoredSummary(latch, StoredSummary.Kind.LATCH, "c", 3, 2, 60_000),
                        new StoredSummary(pool, StoredSummary.Kind.SEMAPHORE, "c", 5, 0, 70_000));

        assertThat(client.ask(new Request.Delete(session, 3, 0, latch, LockMode.Kind.LATCH)))
                .isEqualTo(new Response.Done());
        assertThat(client.ask(deleting(ADMIN_SECRET, "a", "b"))).isEqualTo(new Response.Deleted(1));
        assertThat(stored(client.line(), "", 10)).isEmpty();
        assertThat(code(client.ask(deleting(ADMIN_SECRET)))).isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void pagesHaveEachEntryOfThePrefixOnce() {
        List<String> wanted = new ArrayList<>(List.of("b"));
        IntStream.range(10_000, 13_000).forEach(at -> wanted.add("b/" + at + "x".repeat(at % 500)));
        List<String> all = new ArrayList<>(wanted);
        all.addAll(List.of("a", "a\uffff\uffff", "c"));
        for (int at = 0; at < all.size(); at++) {
            client.countDown(at + 1, all.get(at));
        }

        assertThat(stored(client.line(), "b", 7)).isEqualTo(wanted);
        assertThat(stored(client.line(), "b", Integer.MAX_VALUE)).isEqualTo(wanted);
    }

    @Test
    void aUserSeesAndDeletesOnlyWhatItsRightsCover() {
        List<String> names = List.of("a/1", "a/2", "b/1", "c/1", "c/2", "d/1");
        for (int at = 0; at < names.size(); at++) {
            client.countDown(at + 1, names.get(at));
        }
        TestClient user =
                userWith(
                        new Right(Right.Action.FREE, "c/"),
                        new Right(Right.Action.INSPECT, "c/2"),
                        new Right(Right.Action.ACQUIRE, "a/"));
        SessionId session = leader.open(user).session();

        assertThat(stored(user, "", 1)).containsExactly("a/1", "a/2", "c/1", "c/2");
        assertThat(stored(user, "b", 1)).isEmpty();
        assertThat(user.ask(deleting("", "c/1", "a/1")))
                .isEqualTo(
                        new Response.Refused(
                                ErrorCode.DENIED, "\"billing\" may not delete \"a/1\""));
        assertThat(
                        code(
                                user.ask(
                                        new Request.Delete(
                                                session,
                                                1,
                                                0,
                                                new LockName("c/1"),
                                                LockMode.Kind.LATCH))))
                .isEqualTo(ErrorCode.DENIED);
        assertThat(
                        code(
                                user.ask(
                                        new Request.ForceRelease(
                                                "", new LockName("a/1"), 0, 0, "", session))))
                .isEqualTo(ErrorCode.DENIED);
        assertThat(user.ask(deleting("", "c/1", "c/2"))).isEqualTo(new Response.Deleted(2));
    }

    @Test
    void aDeletionThatMayHaveTakenEffectIsNotRefused() {
        leader.log.answerWith(new Verdict.Unknown("lost"));
        assertThat(client.ask(deleting(ADMIN_SECRET, "a", "b")))
                .isInstanceOf(Response.Unknown.class);
        leader.log.answerWith(new Verdict.Busy());
        assertThat(code(client.ask(deleting(ADMIN_SECRET, "a", "b")))).isEqualTo(ErrorCode.BUSY);
    }
}
