package io.raftlock.chaos.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.chaos.net.Network;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.Login;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.net.ssl.SSLContext;

/**
 * Calls the HTTP API on an unreliable connection: some attempts hang up early, and some are
 * overtaken by their repeat. Each repeat goes to the next node. Owned by one actor.
 */
final class HttpApi {
    private static final Duration ATTEMPT_BOUND = Duration.ofSeconds(2);
    private static final Duration REPEAT_BOUND = Duration.ofSeconds(6);
    private static final int MAX_RETRY_PAUSE_MILLIS = 200;
    private static final int MAX_HEAD_START_MILLIS = 20;
    private static final int DISTURBED_ONE_IN = 15;

    private final Actor actor;
    private final HttpClient client;
    private final String scheme;
    private final List<String> hosts;
    private final @Nullable Login login;
    private int node;

    /** A response that needs no repeat, to a request that was first sent at that time. */
    record Reply(int status, JsonNode body, long sentNanos) {
        boolean isOk() {
            return status == 200;
        }

        String code() {
            return body.path("code").asText();
        }

        IllegalStateException unexpected() {
            return new IllegalStateException("unexpected HTTP response: " + status + " " + body);
        }
    }

    HttpApi(Actor actor, Nodes nodes) {
        this.actor = actor;
        hosts = nodes.hosts();
        login = nodes.security().login();
        SSLContext tls = nodes.security().sslContext();
        scheme = tls == null ? "http" : "https";
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(ATTEMPT_BOUND);
        client = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /**
     * Repeats a request until its outcome is known.
     *
     * @throws UnsettledException if that takes too long, or the client has to stop
     */
    Reply call(String operation, JsonNode body) throws UnsettledException {
        long sentNanos = System.nanoTime();
        if (actor.random().nextInt(DISTURBED_ONE_IN) != 0) {
            return repeat(operation, body, sentNanos);
        }
        Future<?> first = sendAhead(operation, body);
        try {
            if (actor.random().nextBoolean()) {
                first.cancel(true);
            }
            return repeat(operation, body, sentNanos);
        } finally {
            first.cancel(true);
        }
    }

    /**
     * Sends a request, and closes the connection unless the response, which is ignored, is quick.
     */
    void sendAndHangUp(String operation, JsonNode body) {
        sendAhead(operation, body).cancel(true);
    }

    private Future<?> sendAhead(String operation, JsonNode body) {
        Future<?> response = send(operation, body);
        moveToNextNode();
        actor.gate().rest(actor.randomNanos(MAX_HEAD_START_MILLIS));
        return response;
    }

    private void moveToNextNode() {
        node = (node + 1) % hosts.size();
    }

    private Reply repeat(String operation, JsonNode body, long sentNanos)
            throws UnsettledException {
        do {
            Optional<HttpResponse<String>> response =
                    attempt(operation, body)
                            .filter(each -> each.statusCode() != 503 && each.statusCode() != 504);
            if (response.isPresent()) {
                JsonNode json = Unchecked.get(() -> Lines.JSON.readTree(response.get().body()));
                return new Reply(response.get().statusCode(), json, sentNanos);
            }
            moveToNextNode();
            actor.gate().rest(actor.randomNanos(MAX_RETRY_PAUSE_MILLIS));
        } while (System.nanoTime() - sentNanos < REPEAT_BOUND.toNanos()
                && !actor.gate().isStopped());
        throw new UnsettledException(operation);
    }

    private Optional<HttpResponse<String>> attempt(String operation, JsonNode body) {
        Future<HttpResponse<String>> response = send(operation, body);
        try {
            return Optional.of(response.get(ATTEMPT_BOUND.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException noResponse) {
            response.cancel(true);
            return Optional.empty();
        } catch (InterruptedException e) {
            throw new IllegalStateException("this thread must not be interrupted", e);
        }
    }

    private Future<HttpResponse<String>> send(String operation, JsonNode body) {
        String host = hosts.get(node);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "%s://%s:%d/v1/%s"
                                                .formatted(
                                                        scheme, host, Network.API_PORT, operation)))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
        if (login != null) {
            byte[] credentials = (login.user() + ':' + login.secret()).getBytes(UTF_8);
            request.header(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
