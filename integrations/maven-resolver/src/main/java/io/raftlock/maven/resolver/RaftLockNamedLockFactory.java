package io.raftlock.maven.resolver;

import io.raftlock.client.DistributedReadWriteLock;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.UnavailablePolicy;

import org.eclipse.aether.named.NamedLock;
import org.eclipse.aether.named.NamedLockFactory;
import org.eclipse.aether.named.NamedLockKey;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

import javax.inject.Named;
import javax.inject.Singleton;

/**
 * Provides Maven Resolver with locks from a raft-lock cluster, so that builds on several machines
 * can share one local repository.
 *
 * <p>Supports Resolver 1.9 and 2.0, whose interfaces differ. Maven's container resolves the types
 * in the signatures of all methods here, so no signature may use a class that either version lacks.
 */
@Named(RaftLockNamedLockFactory.NAME)
@Singleton
public final class RaftLockNamedLockFactory implements NamedLockFactory {
    /** The value of {@code aether.syncContext.named.factory} that selects this factory. */
    public static final String NAME = "raft-lock";

    /** The system property with the client addresses of the nodes, separated by commas. */
    public static final String ENDPOINTS_PROPERTY = "raft-lock.endpoints";

    private static final String PREFIX = "maven/";

    /** On a busy build machine, the first TLS connection alone can outlast the client's default. */
    private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(30);

    private final ThreadLocal<Holds> holds = ThreadLocal.withInitial(Holds::new);
    private volatile @Nullable RaftLockClient client;

    /** Returns the lock with the given name. Called by Resolver 1.9. */
    public NamedLock getLock(String name) {
        return new ClusterNamedLock(List.of(name), List.of(name), this::readWriteLock, holds);
    }

    /** Returns one lock that covers all the keys. Called by Resolver 2.0. */
    @Override
    public NamedLock getLock(Collection<NamedLockKey> keys) {
        return new ClusterNamedLock(
                keys.stream().map(NamedLockKey::name).distinct().sorted().toList(),
                keys.stream().map(NamedLockKey::resources).flatMap(Collection::stream).toList(),
                this::readWriteLock,
                holds);
    }

    private DistributedReadWriteLock readWriteLock(String name) {
        RaftLockClient open = client();
        try {
            return open.readWriteLock(PREFIX + name);
        } catch (LockRefusedException invalidName) {
            return open.readWriteLock(PREFIX + "sha256/" + sha256(name));
        }
    }

    private static String sha256(String name) {
        try {
            byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private synchronized RaftLockClient client() {
        if (client == null) {
            client = connect();
        }
        return client;
    }

    private static RaftLockClient connect() {
        if (endpoints().isBlank()) {
            throw new IllegalStateException(
                    ("%1$s is not set: list the nodes of the lock service, for example"
                                    + " -D%1$s=lock-1.example:7401,lock-2.example:7401")
                            .formatted(ENDPOINTS_PROPERTY));
        }
        return new SecuritySettings(System.getProperties())
                .builder()
                .endpoints(endpoints())
                .clientName("maven")
                .requestTimeout(CLUSTER_TIMEOUT)
                .whenUnavailable(UnavailablePolicy.REFUSE)
                .build();
    }

    /** Returns the configured addresses, or an empty string. */
    static String endpoints() {
        return System.getProperty(ENDPOINTS_PROPERTY, "");
    }

    /**
     * Releases the locks of this thread, and disconnects from the cluster. Other threads may still
     * be working, so their locks are left to {@link RaftLockClient#close()}, which waits for them.
     */
    @Override
    public void shutdown() {
        holds.get().releaseAll();
        RaftLockClient open = client;
        if (open != null) {
            open.close();
        }
    }
}
