package io.raftlock.server.api;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Serves the console and the OpenAPI description from the class path. Owned by the API's thread.
 */
final class StaticFiles {
    private static final String FOLDER = "/io/raftlock/server";
    private static final String CONSOLE = "/console/";
    private static final Pattern CONSOLE_FILE =
            Pattern.compile(CONSOLE + "[a-z-]+\\.(?:html|css|js|svg)");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html",
                    "css",
                    "text/css",
                    "js",
                    "text/javascript",
                    "svg",
                    "image/svg+xml",
                    "yaml",
                    "application/yaml");

    /**
     * The cached files. Misses are not cached, so that callers cannot grow the map without bound.
     */
    private final Map<String, byte[]> files = new HashMap<>();

    Optional<FullHttpResponse> find(String path) {
        return switch (path) {
            case "/", "/console" -> Optional.of(redirectToConsole());
            case CONSOLE -> file(CONSOLE + "index.html");
            case "/v1/openapi.yaml" -> file("/api/openapi.yaml");
            default -> CONSOLE_FILE.matcher(path).matches() ? file(path) : Optional.empty();
        };
    }

    private static FullHttpResponse redirectToConsole() {
        FullHttpResponse response =
                Replies.of(
                        HttpResponseStatus.FOUND,
                        "text/plain",
                        "see /console/ and /v1/openapi.yaml\n".getBytes(StandardCharsets.UTF_8));
        response.headers().set(HttpHeaderNames.LOCATION, CONSOLE);
        return response;
    }

    private Optional<FullHttpResponse> file(String name) {
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1)) + "; charset=utf-8";
        return Optional.ofNullable(files.computeIfAbsent(name, StaticFiles::read))
                .map(bytes -> Replies.of(HttpResponseStatus.OK, type, bytes));
    }

    private static byte @Nullable [] read(String name) {
        try (InputStream in = StaticFiles.class.getResourceAsStream(FOLDER + name)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
