package io.raftlock.maven.resolver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlock.client.Credentials;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.io.UserFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The expected cluster, TLS and the user of a build, from system properties. The secret is in a
 * file, as Maven prints properties.
 */
final class SecuritySettings {
    private static final String PREFIX = "raft-lock.";

    private final Properties properties;

    SecuritySettings(Properties properties) {
        this.properties = properties;
    }

    /** Returns a builder with these settings. */
    RaftLockClient.Builder builder() {
        RaftLockClient.Builder builder =
                RaftLockClient.builder().cluster(properties.getProperty(PREFIX + "cluster", ""));
        TlsOptions tls = TlsOptions.defaults();
        if (has("tls.authority")) {
            tls = tls.authority(file("tls.authority"));
        }
        if (has("tls.certificate") || has("tls.key")) {
            tls = tls.certificate(file("tls.certificate"), file("tls.key"));
        }
        if (has("tls.enabled")
                ? !value("tls.enabled").equalsIgnoreCase("false")
                : has("tls.authority") || has("tls.certificate")) {
            builder.tls(tls);
        }
        if (has("credentials.user") || has("credentials.secret-file")) {
            builder.credentials(new Credentials(value("credentials.user"), secret()));
        }
        return builder;
    }

    private String secret() {
        Path file = file("credentials.secret-file");
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(UserFile.read(file)))
                    .toString()
                    .strip();
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new IllegalStateException(
                    "%s cannot be read: correct %scredentials.secret-file".formatted(file, PREFIX),
                    unreadable);
        }
    }

    private boolean has(String name) {
        return properties.getProperty(PREFIX + name) != null;
    }

    private Path file(String name) {
        return Path.of(value(name));
    }

    private String value(String name) {
        String value = properties.getProperty(PREFIX + name, "");
        if (value.isBlank()) {
            throw new IllegalStateException(
                    "%s%s is required, but is not set".formatted(PREFIX, name));
        }
        return value;
    }
}
