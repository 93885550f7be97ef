package io.raftlock.bench.interfaces;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.peer.LockType;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** The interfaces that take JSON over HTTP. Each caller has a session or a lease of its own. */
public final class HttpApis {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MILLIS = 30_000;

    static {
        // Keeps a connection for each caller.
        System.setProperty("http.maxConnections", "1024");
    }

    private HttpApis() {}

    /** Offers neither sets, latches nor elections. */
    public static Interface raftLock(String address) {
        String api = "http://" + address + "/v1/";
        return (type, name) -> {
            JsonNode session = post(api + "open-session", JSON.createObjectNode()).get("session");
            ObjectNode acquire = JSON.createObjectNode().put("name", name).set("session", session);
            if (type == LockType.PERMIT) {
                acquire.put("mode", "semaphore").put("limit", Libraries.PERMITS);
            } else {
                acquire.put("mode", type.name().toLowerCase(Locale.ROOT));
            }
            ObjectNode release = JSON.createObjectNode().set("session", session);
            AtomicInteger ids = new AtomicInteger();
            return task -> {
                JsonNode grant =
                        post(api + "acquire", acquire.put("requestId", ids.incrementAndGet()));
                task.run();
                post(
                        api + "release",
                        release.put("requestId", ids.incrementAndGet())
                                .set("hold", grant.get("hold")));
            };
        };
    }

    /** Takes etcd's only lock, a mutex, for every type. */
    public static Interface etcd(String address) {
        String api = "http://" + address + "/v3/";
        return (_, name) -> {
            JsonNode lease =
                    post(
                                    api + "lease/grant",
                                    JSON.createObjectNode().put("TTL", Libraries.LEASE_SECONDS))
                            .get("ID");
            ObjectNode acquire =
                    JSON.createObjectNode().put("name", name.getBytes(UTF_8)).set("lease", lease);
            return task -> {
                JsonNode key = post(api + "lock/lock", acquire).get("key");
                task.run();
                post(api + "lock/unlock", JSON.createObjectNode().set("key", key));
            };
        };
    }

    /** The JDK's older client needs less of the CPU, which it shares with the servers. */
    private static JsonNode post(String url, JsonNode body) {
        try {
            URLConnection connection = URI.create(url).toURL().openConnection();
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(JSON.writeValueAsBytes(body));
            }
            try (InputStream in = connection.getInputStream()) {
                return JSON.readTree(in.readAllBytes());
            }
        } catch (IOException failure) {
            throw new LoadFailure("POST " + url + " failed", failure);
        }
    }
}
