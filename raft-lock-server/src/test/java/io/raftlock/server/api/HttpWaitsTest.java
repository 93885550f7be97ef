package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.FencingToken;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.Meters;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;
import io.raftlock.server.api.Http.Answer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits that outlast their requests, cancels, and what else HTTP shares with the Java client. */
class HttpWaitsTest {
    private static final int LONG_WAIT = 300_000;

    private static LocalCluster cluster;

    private final Http leader = Http.at(cluster.url(cluster.leader()));
    private final Http follower = Http.at(cluster.url(cluster.follower(1)));
    private final Http other = Http.at(cluster.url(cluster.follower(2)));
    private final String holder = leader.open();
    private final String caller = follower.open();
    private final String later = other.open();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.in(folder).nodes(3).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private Answer poll(Http node, String name) {
        return node.acquire(caller, 1, name, "waitMillis", 50, "keepPlace", true);
    }

    private void waitAndHangUp(String name) throws IOException {
        String body =
                Http.json("session", caller, "requestId", 1, "name", name, "waitMillis", LONG_WAIT)
                        .toString();
        String request =
                "POST /v1/acquire HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                        + "Content-Length: %d\r\n\r\n%s".formatted(body.length(), body);
        try (Socket socket = new Socket()) {
            socket.connect(
                    cluster.config(cluster.follower(1)).apiAddress().orElseThrow().resolve());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            Await.until("the caller waits", Patience.LONG, () -> other.waiters(name) == 1);
        }
    }

    @Test
    void shortRequestsAtAnyNodeKeepThePlaceAndTwoAtOnceGetTheSameGrant() {
        Answer held = leader.acquire(holder, 1, "polled");
        poll(follower, "polled").refused(409, "STILL_WAITING");
        CompletableFuture<Answer> behind = other.queue(later, 1, "polled", LONG_WAIT);
        for (Http node : List.of(leader, other, follower)) {
            poll(node, "polled").refused(409, "STILL_WAITING");
        }

        leader.release(holder, 2, held).ok();
        CompletableFuture<Answer> twin = CompletableFuture.supplyAsync(() -> poll(other, "polled"));
        Answer grant = poll(follower, "polled");

        assertThat(twin.join().ok()).isEqualTo(grant.ok());
        assertThat(behind).isNotDone();
        leader.release(caller, 2, grant).ok();
        behind.join().ok();
    }

    @Test
    void aRepeatAfterAHangUpHasTheOldPlace() throws IOException {
        Answer held = leader.acquire(holder, 1, "broken");
        waitAndHangUp("broken");
        CompletableFuture<Answer> behind = other.queue(later, 1, "broken", LONG_WAIT);
        leader.release(holder, 2, held).ok();

        Answer grant = leader.acquire(caller, 1, "broken", "waitMillis", LONG_WAIT);

        assertThat(behind).isNotDone();
        leader.release(caller, 2, grant).ok();
        behind.join().ok();
    }

    @Test
    void theGrantOfACallerThatHasGonePassesOnThoughItsSessionLives() throws IOException {
        Answer kept = follower.acquire(caller, 2, "kept");
        leader.acquire(holder, 1, "hung-up").ok();
        leader.acquire(holder, 2, "paused").ok();
        waitAndHangUp("hung-up");
        other.acquire(caller, 3, "paused", "keepPlace", true).refused(409, "STILL_WAITING");
        leader.post("close-session", "session", holder).ok();

        other.acquire(later, 1, "hung-up", "waitMillis", LONG_WAIT).ok();
        other.acquire(later, 2, "paused", "waitMillis", LONG_WAIT).ok();

        poll(leader, "hung-up").refused(409, "NOT_AVAILABLE");
        assertThat(leader.keepAlive(caller, kept).ok().get("held")).hasSize(1);
    }

    @Test
    void aNewLeaderKeepsTheWaitThatIsRepeatedAndEndsTheOneThatIsNot() {
        leader.acquire(holder, 1, "orphaned").ok();
        CompletableFuture<Answer> gone = leader.queue(later, 1, "orphaned", LONG_WAIT);
        poll(leader, "orphaned").refused(409, "STILL_WAITING");
        try {
            cluster.abort(cluster.leader());
            cluster.leader();
            assertThat(gone).failsWithin(Patience.LONG);
            Await.until(
                    "the wait of the lost node has ended",
                    Patience.LONG,
                    () -> {
                        poll(other, "orphaned").refused(409, "STILL_WAITING");
                        return other.waiters("orphaned") == 1;
                    });
            other.post("close-session", "session", holder).ok();
            poll(follower, "orphaned").ok();
        } finally {
            cluster.heal();
        }
    }

    @Test
    void aWaitOutlastsTheAnswerToItsId() {
        Answer held = leader.acquire(holder, 1, "old");
        poll(follower, "old").refused(409, "STILL_WAITING");
        other.acquire(caller, 2 * RequestNumber.WINDOW, "new").ok();
        poll(other, "old").refused(409, "STILL_WAITING");
        leader.release(holder, 2, held).ok();

        assertThat(poll(leader, "old").ok()).isEqualTo(poll(other, "old").ok());
    }

    @Test
    void theLastRequestOfAWaitOrACancelEndsItAtOnce() {
        leader.acquire(holder, 1, "ended").ok();
        poll(follower, "ended").refused(409, "STILL_WAITING");
        other.acquire(caller, 1, "ended").refused(409, "NOT_AVAILABLE");
        other.acquire(caller, 2, "ended", "keepPlace", true).refused(409, "STILL_WAITING");
        leader.post("cancel", "session", caller, "requestId", 3, "acquireId", 2, "name", "ended")
                .ok();

        assertThat(leader.waiters("ended")).isZero();
        other.acquire(caller, 2, "ended", "keepPlace", true).refused(409, "NOT_AVAILABLE");
        other.acquire(caller, 4, "ended", "keepPlace", "true").refused(400, "MALFORMED");
    }

    @Test
    void aRepeatForMorePermitsDoesNotGetTheGrantOfFewer() {
        leader.acquire(caller, 1, "pool", "mode", "semaphore", "limit", 3).ok();

        other.acquire(caller, 1, "pool", "mode", "semaphore", "limit", 3, "permits", 3)
                .refused(400, "MALFORMED");
    }

    @ParameterizedTest
    @CsvSource({"write,", "read,write", "semaphore,", "mutex,read"})
    void aCancelEndsTheAcquireWhateverModeItNames(String mode, String named) {
        String name = "cancel/" + mode;
        Object[] kind = {"mode", mode, "limit", mode.equals("semaphore") ? 2 : null};
        follower.acquire(caller, 1, name, withoutNulls(kind)).ok();

        cancel(2, 1, name, named);
        cancel(4, 3, name, named);

        assertThat(other.get("lock", "name", name).text("/state")).isEqualTo("free");
        follower.acquire(caller, 3, name, withoutNulls(kind)).refused(409, "NOT_AVAILABLE");
    }

    private void cancel(int id, int acquireId, String name, String mode) {
        Object[] fields = {
            "session", caller, "requestId", id, "acquireId", acquireId, "name", name, "mode", mode
        };
        other.post("cancel", withoutNulls(fields)).ok();
    }

    private static Object[] withoutNulls(Object[] fields) {
        List<Object> given = new ArrayList<>();
        for (int at = 0; at < fields.length; at += 2) {
            if (fields[at + 1] != null) {
                given.addAll(List.of(fields[at], fields[at + 1]));
            }
        }
        return given.toArray();
    }

    @Test
    void anAcquireIsCountedOnceHoweverOftenItIsRepeated() {
        Answer held = leader.acquire(holder, 1, "counted");
        List<Long> before = counts();

        poll(follower, "counted").refused(409, "STILL_WAITING");
        poll(other, "counted").refused(409, "STILL_WAITING");
        leader.release(holder, 2, held).ok();
        poll(follower, "counted").ok();
        poll(other, "counted").ok();
        leader.acquire(caller, 2, "counted/free").ok();

        assertThat(counts()).containsExactly(before.get(0) + 1, before.get(1) + 1, before.get(2));
    }

    /** Returns the commands that were granted at once, queued, and cancelled. */
    private List<Long> counts() {
        // Entries are counted in order, each just after its answer.
        leader.open();
        String address = cluster.config(cluster.leader()).adminAddress().orElseThrow().toString();
        Meters meters =
                Await.value(
                        "the leader shows its metrics", Patience.LONG, () -> Meters.of(address));
        return List.of("granted", "queued", "cancelled").stream()
                .map(
                        each ->
                                (long)
                                        meters.value(
                                                "raftlock_commands_total{outcome=\""
                                                        + each
                                                        + "\"}"))
                .toList();
    }

    @Test
    void aKeepAliveTakesAllTheHoldsThatTheSpecificationAllows() {
        Answer grant = leader.acquire(caller, 1, "x".repeat(512));
        HoldKey hold = HoldKey.parse(grant.text("/hold"));
        List<String> holds = new ArrayList<>();
        for (int count = 0; count < 500; count++) {
            holds.add(new HoldKey(hold.number() + 2L * count, hold.token(), hold.name()).text());
        }

        for (int count = 0; count <= SessionEndpoints.MAX_LARGE_KEEP_ALIVES; count++) {
            Answer answer = follower.post("keep-alive", "session", caller, "holds", holds);
            assertThat(answer.ok().get("held")).hasSize(1);
            assertThat(answer.ok().get("lost")).hasSize(499);
        }
    }

    @ParameterizedTest
    @CsvSource({"read,", "semaphore,2"})
    void theTokenOfALaterHolderIsJudgedAsByTheJavaClient(String mode, Integer limit) {
        String name = "validate/" + mode;
        Object[] kind = withoutNulls(new Object[] {"mode", mode, "limit", limit});
        leader.acquire(holder, 1, name, kind).ok();
        Answer second = leader.acquire(caller, 1, name, kind);
        String token = second.text("/token");
        assertThat(other.get("validate", "name", name, "token", token).text("/status"))
                .isEqualTo("current");
        leader.release(caller, 2, second).ok();

        try (RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints(cluster.config(cluster.leader()).clientAddress().toString())
                        .build()) {
            String inJava = client.validate(name, new FencingToken(Long.parseLong(token))).name();
            assertThat(other.get("validate", "name", name, "token", token).text("/status"))
                    .isEqualTo("stale")
                    .isEqualTo(inJava.toLowerCase(Locale.ROOT));
        }
    }

    @Test
    void aWaiterThatRepeatsOnTimeKeepsItsPlaceWhenAnotherOfItsSessionStops()
            throws InterruptedException {
        Answer held = leader.acquire(holder, 1, "siblings");
        follower.acquire(caller, 2, "siblings", "keepPlace", true).refused(409, "STILL_WAITING");
        poll(follower, "siblings").refused(409, "STILL_WAITING");
        leader.release(holder, 2, held).ok();

        // The sibling's grant lapses after 5 s, between two repeats.
        TimeUnit.SECONDS.sleep(2);
        Answer answer = poll(follower, "siblings");
        for (int repeat = 0; repeat < 20 && answer.toString().contains("STILL_WAITING"); repeat++) {
            TimeUnit.SECONDS.sleep(2);
            answer = poll(follower, "siblings");
        }

        answer.ok();
    }
}
