package io.raftlock.spring.boot;

import io.raftlock.client.Credentials;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.client.UnavailablePolicy;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.StringUtils;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Settings of the client.
 *
 * @param endpoints Client addresses of the nodes, each "host:port". One reachable node is enough;
 *     the client discovers the others from it.
 * @param cluster Name or id of the expected cluster. Nodes of other clusters are ignored.
 * @param sessionTtl How long the cluster keeps the locks of this application when it does not hear
 *     from it.
 * @param requestTimeout How long calls that do not wait for a lock keep trying to reach the
 *     cluster.
 * @param clientName Name of this application in the logs of the nodes and for anyone who looks up
 *     the holder of a lock. Default: spring.application.name.
 * @param whenUnavailable What acquires do while the cluster is unavailable.
 * @param cacheFor How long a released lock stays cached in this application, which can then acquire
 *     it again without a request. Zero disables caching.
 * @param localHandOff How threads of this application pass cached locks to each other.
 * @param asyncRelease Whether releases return without waiting for the cluster.
 * @param tls How connections are encrypted.
 * @param credentials The cluster user that this application authenticates as.
 */
@ConfigurationProperties("raft-lock")
record RaftLockProperties(
        @DefaultValue List<String> endpoints,
        @Nullable String cluster,
        @DefaultValue("10s") Duration sessionTtl,
        @DefaultValue("5s") Duration requestTimeout,
        @Nullable String clientName,
        @DefaultValue("wait") UnavailablePolicy whenUnavailable,
        @DefaultValue("0s") Duration cacheFor,
        @DefaultValue LocalHandOff localHandOff,
        @DefaultValue("false") boolean asyncRelease,
        @DefaultValue Tls tls,
        @DefaultValue Login credentials) {

    /**
     * Limits of local hand-off, which needs raft-lock.cache-for.
     *
     * @param maxTurns How many times a lock may be passed on within this application while another
     *     one is waiting for it. Zero turns local hand-off off.
     * @param maxTime For how long a lock may be passed on while another application is waiting for
     *     it. Required with max-turns.
     */
    record LocalHandOff(@Nullable Integer maxTurns, @Nullable Duration maxTime) {

        void applyTo(RaftLockClient.Builder builder, Duration cacheFor) {
            if (maxTurns == null) {
                if (maxTime != null) {
                    throw invalid(
                            "local-hand-off.max-time",
                            maxTime,
                            "set raft-lock.local-hand-off.max-turns as well");
                }
                return;
            }
            int turns = maxTurns;
            if (turns < 0) {
                throw invalid("local-hand-off.max-turns", turns, "it must not be negative");
            }
            if (turns == 0) {
                return;
            }
            if (maxTime == null) {
                throw invalid(
                        "local-hand-off.max-turns",
                        turns,
                        "set raft-lock.local-hand-off.max-time as well");
            }
            set("local-hand-off.max-time", maxTime, time -> builder.localHandOff(turns, time));
            if (cacheFor.isZero()) {
                throw invalid(
                        "local-hand-off.max-turns",
                        turns,
                        "local hand-off works only for cached locks: set raft-lock.cache-for as well");
            }
        }
    }

    /**
     * Settings of TLS. A file is a path, or a "file:" or "classpath:" location. Files that change
     * are reloaded.
     *
     * @param enabled Whether to use TLS. Default: true if a bundle, a file or the server name is
     *     set.
     * @param bundle Name of an SSL bundle with the CA certificates to trust, a key with its
     *     certificate, or both.
     * @param authority PEM file with the CA certificates to trust. Default: those in the bundle or
     *     store, or else those of the JVM.
     * @param certificate PEM file with the certificate of this application, whose common name is
     *     its user name.
     * @param key PEM file with the private key of the certificate.
     * @param store PKCS 12 file with CA certificates, a key with its certificate, or both.
     * @param storePassword Password of the store.
     * @param serverName Name to verify in the certificates of the endpoints instead of their host,
     *     for example behind a tunnel.
     */
    record Tls(
            @Nullable Boolean enabled,
            @Nullable String bundle,
            @Nullable String authority,
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String store,
            @Nullable String storePassword,
            @Nullable String serverName) {

        Tls {
            bundle = unsetIfBlank(bundle);
            serverName = unsetIfBlank(serverName);
        }

        List<String> files() {
            return Stream.of(authority, certificate, key, store).filter(Objects::nonNull).toList();
        }

        boolean isUsed() {
            return enabled == null
                    ? bundle != null || serverName != null || !files().isEmpty()
                    : enabled;
        }

        TlsOptions options(ObjectProvider<SslBundles> bundles, CertificateLocations locations) {
            // An empty variable must not turn TLS off, or widen the trust to the JVM's CAs.
            if (files().stream().anyMatch(String::isBlank)) {
                throw new InvalidSecurityException(
                        "raft-lock.tls.authority, certificate, key or store is empty: name a file, or remove the property",
                        null);
            }
            // Each source of certificates overrides those before it.
            TlsOptions options = TlsOptions.defaults();
            if (store != null) {
                String password = Objects.requireNonNullElse(storePassword, "");
                UnresolvedPlaceholders.reject("tls.store-password", password);
                options = locations.withStore(options, store, password.toCharArray());
            }
            if (bundle != null) {
                options = BundleCertificates.addTo(options, bundle, bundles.getIfAvailable());
            }
            if (authority != null) {
                options = locations.withAuthority(options, authority);
            }
            if (certificate != null || key != null) {
                options =
                        locations.withCertificate(
                                options,
                                required("tls.certificate", certificate, "tls.key"),
                                required("tls.key", key, "tls.certificate"));
            }
            if (serverName == null) {
                return options;
            }
            try {
                return options.serverName(serverName);
            } catch (IllegalArgumentException refused) {
                throw invalid("tls.server-name", serverName, String.valueOf(refused.getMessage()));
            }
        }

        /** Leaves out the password. */
        @Override
        public String toString() {
            return "Tls" + files();
        }
    }

    /**
     * A user of the cluster.
     *
     * @param user Name of the user.
     * @param secret Secret of the user, as printed by "raft-lock users add".
     */
    record Login(@Nullable String user, @Nullable String secret) {

        Login {
            user = unsetIfBlank(user);
            secret = unsetIfBlank(secret);
        }

        void applyTo(RaftLockClient.Builder builder) {
            if (user != null || secret != null) {
                String name = required("credentials.user", user, "credentials.secret");
                String text = required("credentials.secret", secret, "credentials.user");
                UnresolvedPlaceholders.reject("credentials.user", name);
                UnresolvedPlaceholders.reject("credentials.secret", text);
                builder.credentials(new Credentials(name, text.strip()));
            }
        }

        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "Login[" + user + "]";
        }
    }

    /**
     * Applies these settings to a builder.
     *
     * @throws InvalidConfigurationPropertyValueException if the builder refuses one of them
     */
    void applyTo(
            RaftLockClient.Builder builder,
            String applicationName,
            ObjectProvider<SslBundles> bundles,
            ResourceLoader resources) {
        set("endpoints", endpoints, all -> builder.endpoints(all.toArray(String[]::new)));
        set("cluster", Objects.requireNonNullElse(cluster, ""), builder::cluster);
        set("session-ttl", sessionTtl, builder::sessionTtl);
        set("request-timeout", requestTimeout, builder::requestTimeout);
        set("client-name", clientName == null ? applicationName : clientName, builder::clientName);
        set("when-unavailable", whenUnavailable, builder::whenUnavailable);
        set("cache-for", cacheFor, builder::cacheFor);
        localHandOff.applyTo(builder, cacheFor);
        builder.asyncRelease(asyncRelease);
        if (tls.isUsed()) {
            builder.tls(tls.options(bundles, new CertificateLocations(resources)));
        }
        credentials.applyTo(builder);
    }

    private static @Nullable String unsetIfBlank(@Nullable String value) {
        return StringUtils.hasText(value) ? value : null;
    }

    private static String required(String name, @Nullable String value, String neededBy) {
        if (value == null) {
            throw new InvalidSecurityException(
                    "raft-lock.%s is set, but raft-lock.%s is not".formatted(neededBy, name), null);
        }
        return value;
    }

    private static <T> void set(String name, T value, Consumer<T> setter) {
        try {
            setter.accept(value);
        } catch (IllegalArgumentException refused) {
            throw invalid(name, value, String.valueOf(refused.getMessage()));
        }
    }

    /** Returns an exception that Spring Boot reports with the place where the value is set. */
    static InvalidConfigurationPropertyValueException invalid(
            String name, Object value, String reason) {
        return new InvalidConfigurationPropertyValueException("raft-lock." + name, value, reason);
    }
}
