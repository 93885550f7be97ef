package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** The history over HTTP, in a cluster with users. */
class HistoryApiTest {
    private static final String SECRET = "secret-of-each-user";

    @TempDir private static Path folder;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.in(folder).start();
        cluster.change(new UserChange.Add("admin", Login.hash(SECRET)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Http admin() {
        return Http.at(cluster.url(0)).withAdminSecret();
    }

    /** Returns a new user who holds a lock under its own name. */
    private static Http holding(String user) throws IOException {
        cluster.change(new UserChange.Add(user, Login.hash(SECRET)));
        cluster.change(new UserChange.Grant(user, new Right(Right.Action.ACQUIRE, user + "/")));
        Http http = Http.at(cluster.url(0)).as(user, SECRET);
        assertThat(http.acquire(http.open(), 1, user + "/a", "metadata", "run 7").status())
                .isEqualTo(200);
        return http;
    }

    private static List<String> texts(JsonNode list, String field) {
        return list.valueStream().map(each -> each.get(field).asText()).toList();
    }

    @Test
    void usersSeeOnlyTheLocksThatTheyMayInspect() throws IOException {
        Http alice = holding("alice");
        Http bob = holding("bob");
        for (String name : List.of("alice/a", "bob/a")) {
            JsonNode held = admin().get("history", "name", name).body().at("/holds/0");
            assertThat(held.get("outcome").asText()).isEqualTo("held");
            String session = held.get("session").asText();
            admin().post("end-session", "id", session, "graceMillis", 0, "reason", "hangs").ok();
            Await.until(
                    "the hold has ended",
                    Patience.LONG,
                    () -> admin().get("lock", "name", name).text("/state").equals("free"));
        }

        JsonNode holds = alice.get("history", "lost", "true").body().get("holds");
        assertThat(texts(holds, "name")).containsExactly("alice/a");
        assertThat(texts(holds, "user")).containsExactly("alice");
        assertThat(texts(holds, "reason")).containsExactly("hangs");
        assertThat(texts(holds, "metadata")).containsExactly("run 7");
        assertThat(texts(alice.get("top").body().get("locks"), "name")).containsExactly("alice/a");
        assertThat(texts(alice.get("top", "families", "true").body().get("locks"), "name"))
                .containsExactly("alice/*");
        assertThat(bob.get("history", "name", "alice/a").status()).isEqualTo(403);
        assertThat(bob.get("history", "token", texts(holds, "token").get(0)).body().get("holds"))
                .isEmpty();
        assertThat(Http.at(cluster.url(0)).get("history").status()).isEqualTo(401);
    }

    @Test
    void theHoldOfARemovedUserStillNamesTheUser() throws IOException {
        holding("carol");
        cluster.change(new UserChange.Remove("carol"));
        JsonNode holder = admin().get("lock", "name", "carol/a").body().at("/holders/0");
        assertThat(holder.get("beingReleased").asBoolean()).isTrue();

        admin().post("end-session", "id", holder.get("session").asText(), "graceMillis", 0).ok();

        Supplier<JsonNode> hold =
                () -> admin().get("history", "name", "carol/a").body().at("/holds/0");
        Await.until(
                "the hold has ended",
                Patience.LONG,
                () -> hold.get().path("outcome").asText().equals("forced"));
        assertThat(hold.get().get("user").asText()).isEqualTo("carol");
        assertThat(hold.get().get("reason").asText()).isEqualTo("the user was removed");
    }

    @Test
    void anEndingSessionCanCancelAGrant() throws IOException {
        Http erin = holding("erin");
        String session = erin.open();
        erin.acquire(session, 1, "erin/b").ok();
        String id = admin().get("lock", "name", "erin/b").text("/holders/0/session");
        admin().post("end-session", "id", id, "reason", "hangs").ok();
        assertThat(erin.get("history", "name", "erin/b").text("/holds/0/message"))
                .isEqualTo("being released");

        erin.post("cancel", "session", session, "name", "erin/b", "requestId", 2, "acquireId", 1)
                .ok();

        assertThat(erin.get("history", "name", "erin/b").text("/holds/0/outcome"))
                .isEqualTo("forced");

        erin.post("close-session", "session", session).ok();
        for (int next = 3; next < 6; next++) {
            erin.post(
                            "cancel",
                            "session",
                            session,
                            "name",
                            "erin/b",
                            "requestId",
                            next,
                            "acquireId",
                            1)
                    .refused(410, "SESSION_EXPIRED");
        }
    }

    @Test
    void aWaitCountsWhileItLasts() throws IOException {
        Http dave = holding("dave");
        dave.acquire(dave.open(), 1, "dave/a", "waitMillis", 1, "keepPlace", true);

        Await.until(
                "the wait is counted",
                Patience.LONG,
                () ->
                        dave.get("top", "by", "waiting").body().at("/locks/0/waitedMillis").asLong()
                                > 0);
    }

    @Test
    void aMistakeIsExplained() {
        assertThat(admin().get("history", "since", "03:12").body().toString())
                .contains("a time with its zone");
        assertThat(admin().get("history", "name", "a", "prefix", "b").status()).isEqualTo(400);
        assertThat(admin().get("history", "cursor", "99999999999999999999-1").status())
                .isEqualTo(400);
        assertThat(admin().get("top", "by", "size").status()).isEqualTo(400);
    }
}
