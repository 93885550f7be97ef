package io.raftlock.bench.age;

import io.raftlock.bench.load.LoadFailure;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A long-lived HTTP session, and many short ones. Thread-safe. */
final class HttpCallers {
    private static final int MAX_ATTEMPTS = 10;

    private final AgeingCluster cluster;
    private final AtomicLong calls = new AtomicLong();
    private final String session;

    HttpCallers(AgeingCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        session = open("worker", 120_000);
        String _ = acquire(session, 1, "lifelong/http");
    }

    void cycle(long turn) throws IOException, InterruptedException {
        String hold = acquire(session, 2 * turn, "carts/" + UUID.randomUUID());
        post("release", "{%s, \"requestId\": %d, %s}".formatted(session, 2 * turn + 1, hold));
    }

    /** Opens a session under a new client name. Every fourth expires while it holds a lock. */
    void shortSession(long turn) throws IOException, InterruptedException {
        String name = "pod-" + turn;
        String own = open(name, 10_000);
        if (turn % 4 == 0) {
            String _ = acquire(own, 1, "tasks/" + name);
        } else {
            post("close-session", "{" + own + "}");
        }
    }

    private String open(String client, int ttlMillis) throws IOException, InterruptedException {
        return field(
                "session",
                post(
                        "open-session",
                        "{\"client\": \"%s\", \"ttlMillis\": %d}".formatted(client, ttlMillis)));
    }

    private String acquire(String own, long id, String name)
            throws IOException, InterruptedException {
        return field(
                "hold",
                post(
                        "acquire",
                        "{%s, \"requestId\": %d, \"name\": \"%s\"}".formatted(own, id, name)));
    }

    /** Returns a string field with its name, ready to be pasted into the next request. */
    private static String field(String name, String json) {
        Matcher field = Pattern.compile('"' + name + "\" ?: ?\"[^\"]*\"").matcher(json);
        if (!field.find()) {
            throw new LoadFailure("found no " + name + " in " + json);
        }
        return field.group();
    }

    /** Repeats the request on the next node after a 5xx status or a broken connection. */
    private String post(String operation, String body) throws IOException, InterruptedException {
        IOException last = new IOException();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            URI uri =
                    URI.create(
                            "https://"
                                    + cluster.apiAddress(calls.incrementAndGet())
                                    + "/v1/"
                                    + operation);
            try {
                HttpResponse<String> response =
                        cluster.send(
                                HttpRequest.newBuilder(uri)
                                        .header("Content-Type", "application/json")
                                        .POST(HttpRequest.BodyPublishers.ofString(body)));
                if (response.statusCode() == 200) {
                    return response.body();
                } else if (response.statusCode() < 500) {
                    throw new LoadFailure(operation + " was refused: " + response.body());
                }
                last = new IOException(response.body());
            } catch (IOException broken) {
                last = broken;
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw last;
    }
}
