package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * A caller of one node. Fields are given as names and values in turn. Every exchange is held
 * against the {@link Contract}.
 */
record Http(HttpClient client, String url, String authorization) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient PLAIN = builder().build();

    record Answer(int status, JsonNode body) {
        JsonNode ok() {
            assertThat(status).as("status of %s", body).isEqualTo(200);
            return body;
        }

        String text(String pointer) {
            return ok().requiredAt(pointer).asText();
        }

        /** Returns the message. */
        String refused(int expected, String code) {
            assertThat(status + " " + body.path("code").asText())
                    .as("%s", body)
                    .isEqualTo(expected + " " + code);
            return body.get("message").asText();
        }
    }

    static HttpClient.Builder builder() {
        return HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY);
    }

    static Http at(String url) {
        return new Http(PLAIN, url, "");
    }

    Http as(String user, String secret) {
        return new Http(
                client,
                url,
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString(
                                        (user + ":" + secret).getBytes(StandardCharsets.UTF_8)));
    }

    Http withAdminSecret() {
        return new Http(client, url, "Bearer " + LocalCluster.ADMIN_SECRET);
    }

    static JsonNode json(Object... fields) {
        ObjectNode body = JSON.createObjectNode();
        for (int at = 0; at < fields.length; at += 2) {
            body.set((String) fields[at], JSON.valueToTree(fields[at + 1]));
        }
        return body;
    }

    Answer get(String operation, Object... parameters) {
        String query =
                json(parameters)
                        .propertyStream()
                        .map(
                                each ->
                                        each.getKey()
                                                + "="
                                                + URLEncoder.encode(
                                                        each.getValue().asText(),
                                                        StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&"));
        return send(operation + "?" + query, null).join();
    }

    Answer post(String operation, Object... fields) {
        return send(operation, json(fields)).join();
    }

    String open() {
        return post("open-session", "ttlMillis", 600_000).text("/session");
    }

    Answer acquire(String session, int id, String name, Object... more) {
        ObjectNode body = (ObjectNode) json(more);
        return send("acquire", body.put("session", session).put("requestId", id).put("name", name))
                .join();
    }

    /** Returns when the acquire waits. */
    CompletableFuture<Answer> queue(
            String session, int id, String name, int waitMillis, Object... more) {
        int before = waiters(name);
        ObjectNode body = (ObjectNode) json(more);
        body.put("session", session).put("requestId", id).put("name", name);
        CompletableFuture<Answer> answer = send("acquire", body.put("waitMillis", waitMillis));
        Await.until(
                "the acquire waits",
                Patience.LONG,
                () -> answer.isDone() || waiters(name) > before);
        return answer;
    }

    int waiters(String name) {
        return get("lock", "name", name).ok().get("waiterCount").asInt();
    }

    Answer release(String session, int id, Answer grant) {
        return post("release", "session", session, "requestId", id, "hold", grant.text("/hold"));
    }

    Answer keepAlive(String session, Answer grant) {
        return post("keep-alive", "session", session, "holds", List.of(grant.text("/hold")));
    }

    CompletableFuture<Answer> send(String target, JsonNode body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + "/v1/" + target))
                        .timeout(Patience.LONG.multipliedBy(2));
        if (body != null) {
            request.header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        }
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> checked(body, response));
    }

    private static Answer checked(JsonNode body, HttpResponse<String> response) {
        try {
            JsonNode answer = JSON.readTree(response.body());
            Contract.check(response.request(), body, response.statusCode(), answer);
            return new Answer(response.statusCode(), answer);
        } catch (JsonProcessingException malformed) {
            throw new AssertionError(response.body(), malformed);
        }
    }
}
