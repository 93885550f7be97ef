package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.api.Http.Answer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Sessions and locks over HTTP, at all nodes of a cluster. */
class HttpApiTest {
    private static final int LONG_WAIT = 60_000;

    private static LocalCluster cluster;

    private final Http leader = Http.at(cluster.url(cluster.leader()));
    private final Http follower = Http.at(cluster.url(cluster.follower(1)));
    private final Http other = Http.at(cluster.url(cluster.follower(2)));
    private final String first = leader.open();
    private final String second = follower.open();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.in(folder).nodes(3).start();
    }

    @AfterEach
    void heal() {
        cluster.heal();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private String verdict(String name, long token) {
        return other.get("validate", "name", name, "token", token).text("/status");
    }

    private static long token(Answer grant) {
        return Long.parseLong(grant.text("/token"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "a/../b?c=d&e;f+g %41#", "<b>\"grüße\"\\ 🔒"})
    void anyNodeServesEachStepOfAHold(String name) {
        Answer grant = follower.acquire(first, 1, name, "metadata", "job 7");
        other.acquire(second, 1, name).refused(409, "NOT_AVAILABLE");

        assertThat(other.get("lock", "name", name).text("/holders/0/metadata")).isEqualTo("job 7");
        assertThat(other.keepAlive(first, grant).text("/held/0/name")).isEqualTo(name);
        assertThat(verdict(name, token(grant))).isEqualTo("current");
        assertThat(verdict(name, token(grant) - 1)).isEqualTo("stale");
        assertThat(verdict(name, token(grant) + 1)).isEqualTo("unknown");
        leader.release(second, 2, grant).refused(409, "NOT_HOLDER");

        leader.release(first, 2, grant).ok();
        assertThat(verdict(name, token(grant))).isEqualTo("stale");
        assertThat(other.get("lock", "name", name).text("/state")).isEqualTo("free");
    }

    @Test
    void aRetryAtAnotherNodeTakesEffectOnce() {
        Object[] open = {"secret", "0123456789abcdef".repeat(2)};
        assertThat(leader.post("open-session", open).ok())
                .isEqualTo(other.post("open-session", open).ok());
        Answer grant = follower.acquire(first, 1, "once");
        assertThat(other.acquire(first, 1, "once").ok()).isEqualTo(grant.ok());
        follower.release(first, 2, grant).ok();
        other.release(first, 2, grant).ok();

        other.release(first, 3, grant).refused(409, "NOT_HOLDER");
        leader.acquire(first, 1, "once").refused(409, "NOT_AVAILABLE");
    }

    @Test
    void anIdThatIsUsedAgainNeverGetsTheGrantOfAnotherLock() {
        leader.acquire(first, 1, "mine").ok();
        leader.acquire(second, 1, "theirs").ok();

        leader.acquire(first, 1, "theirs").refused(409, "NOT_AVAILABLE");
    }

    @Test
    void theLastIdsCanBeRepeatedAndOlderOnesAreRefused() {
        Answer grant = leader.acquire(first, 1, "window/1");
        leader.acquire(first, RequestNumber.WINDOW, "window/2").ok();
        assertThat(leader.acquire(first, 1, "window/1").ok()).isEqualTo(grant.ok());

        leader.acquire(first, RequestNumber.WINDOW + 1, "window/3").ok();
        leader.acquire(first, 1, "window/1").refused(409, "ALREADY_COMPLETED");
        leader.release(first, Integer.MAX_VALUE, grant).ok();
    }

    @Test
    void aWaiterIsGrantedThoughItsSessionHasGoneOnAtAnotherNode() {
        Answer held = leader.acquire(first, 1, "awaited");
        CompletableFuture<Answer> waiting = follower.queue(second, 1, "awaited", LONG_WAIT);
        other.acquire(second, 2 * RequestNumber.WINDOW, "elsewhere").ok();
        assertThat(other.get("graph", "prefix", "awaited").text("/locks/0/waiters/0/client/name"))
                .isEqualTo("http");
        String id = other.get("lock", "name", "awaited").text("/waiters/0/session");
        assertThat(other.get("session-locks", "id", id).text("/locks/0/waiters/0/waitedMillis"))
                .containsOnlyDigits();

        leader.release(first, 2, held).ok();
        assertThat(token(waiting.join())).isGreaterThan(token(held));
    }

    @Test
    void aWaitKeepsItsSessionAliveAndLeavesNothingWhenItIsOver() {
        leader.acquire(first, 1, "taken").ok();
        String brief = follower.post("open-session", "ttlMillis", 3_000).text("/session");
        long beganNanos = System.nanoTime();

        follower.acquire(brief, 1, "taken", "waitMillis", 4_000).refused(409, "NOT_AVAILABLE");

        assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(4));
        assertThat(other.waiters("taken")).isZero();
    }

    @Test
    void anAttemptThatGivesUpDoesNotEndWhatItsRetryWasGranted() {
        Answer held = leader.acquire(first, 1, "raced");
        // The wait is over before its first poll, and the push goes to the other node.
        CompletableFuture<Answer> attempt = follower.queue(second, 1, "raced", 950);
        other.post("keep-alive", "session", second).ok();
        leader.release(first, 2, held).ok();
        Answer retry = other.acquire(second, 1, "raced");

        // On a slow machine the attempt gives up first. Both have to agree in either case.
        assertThat(attempt.join()).isEqualTo(retry);
        assertThat(leader.get("lock", "name", "raced").text("/state"))
                .isEqualTo(retry.status() == 200 ? "held" : "free");
    }

    @Test
    void aCancelEndsAWaitAndOvertakesALateAcquire() {
        leader.acquire(first, 1, "cancelled").ok();
        CompletableFuture<Answer> waiting = follower.queue(second, 1, "cancelled", LONG_WAIT);
        other.post("cancel", "session", second, "requestId", 2, "acquireId", 1, "name", "cancelled")
                .ok();
        other.post("cancel", "session", second, "requestId", 4, "acquireId", 3, "name", "late")
                .ok();

        assertThat(other.waiters("cancelled")).isZero();
        waiting.join().refused(409, "NOT_AVAILABLE");
        follower.acquire(second, 3, "late").refused(409, "NOT_AVAILABLE");
    }

    @Test
    void holdsAndWaitsSurviveTheLossOfTheLeader() {
        Answer held = leader.acquire(first, 1, "failover/a");
        leader.acquire(first, 2, "failover/b").ok();
        CompletableFuture<Answer> atFollower = follower.queue(second, 1, "failover/a", LONG_WAIT);
        CompletableFuture<Answer> atLeader = leader.queue(second, 2, "failover/b", LONG_WAIT);

        cluster.abort(cluster.leader());
        cluster.leader();

        assertThat(atLeader).failsWithin(Patience.LONG);
        assertThat(other.acquire(first, 1, "failover/a").ok()).isEqualTo(held.ok());
        assertThat(other.waiters("failover/b")).isOne();
        other.post("close-session", "session", first).ok();
        assertThat(token(atFollower.join())).isGreaterThan(token(held));
        other.acquire(second, 2, "failover/b", "waitMillis", LONG_WAIT).ok();
    }

    @Test
    void withoutAMajorityAWaitEndsAsUnknownAndItsRetrySettlesIt() {
        Answer held = leader.acquire(first, 1, "minority");
        CompletableFuture<Answer> waiting = leader.queue(second, 1, "minority", LONG_WAIT);
        List.of(cluster.follower(1), cluster.follower(2)).forEach(cluster::abort);

        leader.get("lock", "name", "minority").refused(503, "NO_LEADER");
        waiting.join().refused(504, "OUTCOME_UNKNOWN");
        assertThat(leader.get("cluster").ok().get("members")).hasSize(3);

        // A new leader would not keep the place while the last node starts.
        CompletableFuture<Void> healed = CompletableFuture.runAsync(cluster::heal);
        Await.until(
                "the cluster is whole again",
                Patience.LONG,
                () ->
                        leader.acquire(second, 1, "minority", "keepPlace", true).status() == 409
                                && healed.isDone());
        healed.join();
        leader.release(first, 2, held).ok();
        leader.acquire(second, 1, "minority").ok();
    }

    @Test
    void aSilentSessionLosesItsLocks() {
        String brief = follower.post("open-session", "ttlMillis", 2_000).text("/session");
        Answer grant = follower.acquire(brief, 1, "silent");

        other.acquire(second, 1, "silent", "waitMillis", LONG_WAIT).ok();

        follower.keepAlive(brief, grant).refused(410, "SESSION_EXPIRED");
        leader.keepAlive(brief, grant).refused(410, "SESSION_EXPIRED");
    }

    @Test
    void aSessionNeedsItsSecret() {
        String guessed = second.substring(0, second.length() - 32) + "0".repeat(32);

        follower.acquire(guessed, 1, "guessed").refused(403, "DENIED");
    }

    @Test
    void aHoldIsExtended() {
        Answer grant = follower.acquire(first, 1, "extended", "maxHoldMillis", 100_000);
        Answer longer =
                other.post(
                        "extend",
                        "session",
                        first,
                        "requestId",
                        2,
                        "hold",
                        grant.text("/hold"),
                        "holdMillis",
                        900_000);

        assertThat(grant.ok().get("leftMillis").asLong()).isBetween(1L, 100_000L);
        assertThat(longer.ok().get("leftMillis").asLong()).isBetween(800_000L, 900_000L);
    }

    @Test
    void readersAndPermitsAreShared() {
        leader.acquire(first, 1, "shared", "mode", "read").ok();
        assertThat(verdict("shared", token(leader.acquire(first, 2, "shared", "mode", "read"))))
                .isEqualTo("current");
        leader.acquire(first, 3, "shared", "mode", "write").refused(409, "NOT_AVAILABLE");
        leader.acquire(first, 4, "shared").refused(409, "WRONG_KIND");

        leader.acquire(first, 5, "pool", "mode", "semaphore", "limit", 3, "permits", 2).ok();
        leader.acquire(first, 6, "pool", "mode", "semaphore", "limit", 3).ok();
        leader.acquire(first, 7, "pool", "mode", "semaphore", "limit", 3)
                .refused(409, "NOT_AVAILABLE");
        assertThat(leader.get("lock", "name", "pool").text("/limit")).isEqualTo("3");
    }

    private static void resize(String name, int permits) {
        try (RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints(
                                cluster.config(0).members().stream()
                                        .map(member -> member.client().toString())
                                        .toArray(String[]::new))
                        .build()) {
            client.semaphore(name, 3).resize(permits);
        }
    }

    private static Object[] permits(int wanted) {
        return new Object[] {"mode", "semaphore", "limit", 3, "permits", wanted};
    }

    @Test
    void thePermitsInForceCountAndNotThoseDeclared() {
        leader.acquire(first, 1, "grown", permits(4)).refused(409, "TOO_MANY_PERMITS");
        resize("grown", 4);
        follower.acquire(first, 2, "grown", permits(4)).ok();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWaitForMorePermitsThanAResizeLeavesIsRefused(boolean isPushLost) {
        String name = "shrunk/" + isPushLost;
        leader.acquire(first, 1, name, permits(1)).ok();
        CompletableFuture<Answer> waiting = follower.queue(second, 1, name, LONG_WAIT, permits(3));
        if (isPushLost) {
            other.post("keep-alive", "session", second).ok();
        }

        resize(name, 2);

        waiting.join().refused(409, "TOO_MANY_PERMITS");
    }

    @Test
    void aForcedReleaseOfASharedTokenNamesTheSession() {
        Answer writer = leader.acquire(first, 1, "equal", "mode", "write");
        CompletableFuture<Answer> one = leader.queue(first, 2, "equal", LONG_WAIT, "mode", "read");
        CompletableFuture<Answer> two =
                follower.queue(second, 1, "equal", LONG_WAIT, "mode", "read");
        leader.release(first, 3, writer).ok();
        String token = one.join().text("/token");
        assertThat(two.join().text("/token")).isEqualTo(token);
        String id = other.get("lock", "name", "equal").text("/holders/1/session");
        Http operator = other.withAdminSecret();

        operator.post("force-release", "name", "equal", "token", token)
                .refused(409, "CHANGE_REFUSED");
        operator.post(
                        "force-release",
                        "name",
                        "equal",
                        "token",
                        token,
                        "sessionId",
                        id,
                        "graceMillis",
                        LONG_WAIT)
                .ok();

        assertThat(leader.keepAlive(first, one.join()).text("/held/0/recalled")).isEqualTo("false");
        assertThat(leader.keepAlive(second, two.join()).text("/held/0/recalled")).isEqualTo("true");
    }

    @Test
    void pagesHaveEachLockOnce() {
        List<String> names =
                IntStream.rangeClosed(1, 7)
                        .mapToObj(id -> leader.acquire(first, id, "page/" + id).text("/name"))
                        .toList();
        List<String> listed = new ArrayList<>();
        String cursor = "";
        for (int pages = 0; cursor != null && pages < 100; pages++) {
            JsonNode page =
                    (pages % 2 == 0 ? follower : other)
                            .get("locks", "prefix", "page/", "limit", 3, "cursor", cursor)
                            .ok();
            assertThat(page.get("locks")).hasSizeLessThanOrEqualTo(3);
            page.get("locks").forEach(lock -> listed.add(lock.get("name").asText()));
            cursor = page.get("cursor").textValue();
        }
        assertThat(listed).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void aHolderHearsOfAForcedReleaseBeforeItLosesTheLock() {
        Answer grant = leader.acquire(first, 1, "hung");
        Object[] now = {"name", "hung", "token", grant.text("/token")};
        follower.post("force-release", now).refused(401, "UNAUTHENTICATED");

        follower.withAdminSecret()
                .post(
                        "force-release",
                        "name",
                        "hung",
                        "token",
                        grant.text("/token"),
                        "graceMillis",
                        3_600_000,
                        "reason",
                        "hangs")
                .ok();
        assertThat(other.keepAlive(first, grant).text("/held/0/recalled")).isEqualTo("true");

        // The holder never confirms, so by default its hold lasts for its TTL.
        assertThat(
                        follower.withAdminSecret()
                                .post("force-release", now)
                                .ok()
                                .get("leftMillis")
                                .asLong())
                .isBetween(1_000L, 3_601_000L);
        assertThat(other.keepAlive(first, grant).text("/held/0/leftMillis")).isEqualTo("1");

        Object[] atOnce = {"name", "hung", "token", grant.text("/token"), "graceMillis", 0};
        assertThat(
                        follower.withAdminSecret()
                                .post("force-release", atOnce)
                                .ok()
                                .get("leftMillis")
                                .asLong())
                .isLessThan(1_000);
        other.acquire(second, 1, "hung", "waitMillis", LONG_WAIT).ok();
        assertThat(other.keepAlive(first, grant).text("/lost/0")).isEqualTo(grant.text("/hold"));
        follower.withAdminSecret().post("force-release", now).refused(409, "NOT_HOLDER");
    }

    @Test
    void anAdministratorEndsAListedSessionAndItsWait() {
        leader.acquire(first, 1, "ended").ok();
        Answer opened = follower.post("open-session", "client", "job", "host", "batch", "pid", 7);
        CompletableFuture<Answer> waiting =
                follower.queue(opened.text("/session"), 1, "ended", LONG_WAIT);
        assertThat(other.get("sessions", "limit", 1_000).ok().findValuesAsText("id"))
                .contains(opened.text("/id"));

        other.withAdminSecret().post("end-session", "id", opened.text("/id")).ok();

        waiting.join().refused(410, "SESSION_EXPIRED");
    }

    @Test
    void aNodeTellsOfItself() {
        assertThat(follower.get("cluster").text("/leader"))
                .isEqualTo(leader.get("cluster").text("/node"));
        assertThat(follower.get("caller").text("/name")).isEqualTo("anyone");
        Await.until(
                "there is a sample",
                Patience.LONG,
                () -> !leader.get("activity").ok().get("samples").isEmpty());
        assertThat(leader.get("activity", "after", Long.MAX_VALUE).ok().get("samples")).isEmpty();
    }
}
