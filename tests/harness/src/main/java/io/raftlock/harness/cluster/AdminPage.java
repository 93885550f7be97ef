package io.raftlock.harness.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads the pages that a node serves to its operators. */
public final class AdminPage {
    private static final int BOUND_MILLIS = 2_000;

    private AdminPage() {}

    /**
     * Reads a page; empty if the node does not answer in time, or with an error.
     *
     * @param address host:port
     * @param path such as {@code /health}
     */
    public static Optional<String> read(String address, String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection)
                            URI.create("http://" + address + path).toURL().openConnection();
            connection.setConnectTimeout(BOUND_MILLIS);
            connection.setReadTimeout(BOUND_MILLIS);
            try (InputStream body = connection.getInputStream()) {
                return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }
}
