package io.raftlock.bench.peer;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionListener;
import io.raftlock.client.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** raft-lock: locks owned by threads, or by grants. */
public final class RaftLockPeer implements Peer {
    /** If this system property names the file of a CA, clients use TLS. */
    public static final String CA_PROPERTY = "raftlock.bench.ca";

    /** If this system property is true, callers that block use a method with {@code @Locked}. */
    public static final String ANNOTATED_PROPERTY = "raftlock.bench.annotated";

    private final List<String> endpoints;
    private final RaftLockClient client;
    private final @Nullable LockedMethods methods;
    private volatile @Nullable KeepAlives keepAlives;

    private RaftLockPeer(List<String> endpoints, RaftLockClient client) {
        this.endpoints = List.copyOf(endpoints);
        this.client = client;
        methods = Boolean.getBoolean(ANNOTATED_PROPERTY) ? LockedMethods.on(client) : null;
    }

    /**
     * Makes a client.
     *
     * @param clientName as the nodes show it
     */
    public static RaftLockPeer connect(List<String> endpoints, String clientName) {
        return connect(endpoints, clientName, UnaryOperator.identity());
    }

    static RaftLockPeer connect(
            List<String> endpoints,
            String clientName,
            UnaryOperator<RaftLockClient.Builder> options) {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(endpoints.toArray(String[]::new))
                        .clientName(clientName);
        String ca = System.getProperty(CA_PROPERTY);
        if (ca != null) {
            builder = builder.tls(TlsOptions.defaults().authority(Path.of(ca)));
        }
        return new RaftLockPeer(endpoints, options.apply(builder).build());
    }

    /** Returns the client itself. */
    public RaftLockClient client() {
        return client;
    }

    @Override
    public PeerLock lock(String name) {
        return PeerLock.of(client.lock(name));
    }

    @Override
    public PeerCycle cycle(String name) {
        LockedMethods bean = methods;
        return bean == null ? lock(name) : task -> bean.mutex(name, task);
    }

    @Override
    public AsyncPeerLock asyncLock(String name) {
        return new Granted(client.lock(name));
    }

    @Override
    public RenewablePeerLock renewableLock(String name) {
        return RenewablePeerLock.of(lock(name), keepAlives()::renew);
    }

    @Override
    public void onSessionLost(Runnable action) {
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        action.run();
                    }
                });
    }

    /** One connection for all callers, as the client has. */
    private KeepAlives keepAlives() {
        KeepAlives now = keepAlives;
        if (now == null) {
            now = KeepAlives.open(endpoints);
            keepAlives = now;
        }
        return now;
    }

    @Override
    public void forgetLocks() {
        KeepAlives now = keepAlives;
        if (now != null) {
            keepAlives = null;
            now.close();
        }
    }

    @Override
    public void close() {
        forgetLocks();
        client.close();
    }

    private static final class Granted implements AsyncPeerLock {
        private final DistributedLock lock;
        private @Nullable LockGrant grant;

        Granted(DistributedLock lock) {
            this.lock = lock;
        }

        @Override
        public CompletionStage<?> acquire() {
            return lock.acquireAsync().thenAccept(given -> grant = given);
        }

        @Override
        public CompletionStage<?> release() {
            LockGrant given = grant;
            if (given == null) {
                throw new IllegalStateException("not held: " + lock.name());
            }
            return given.releaseAsync();
        }
    }
}
