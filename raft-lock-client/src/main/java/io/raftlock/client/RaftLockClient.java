package io.raftlock.client;

import static java.util.stream.Collectors.joining;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftlock.client.internal.ClientCore;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.HandOffLimit;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.bridge.ClientSettings;
import io.raftlock.client.internal.bridge.ClientTracing;
import io.raftlock.client.internal.bridge.MicrometerMetrics;
import io.raftlock.client.internal.bridge.MicrometerTracing;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.calls.Queries;
import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.client.internal.locks.ClusterStripedLock;
import io.raftlock.client.internal.locks.Locks;
import io.raftlock.client.internal.session.ClientSession;
import io.raftlock.connection.ClusterPin;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An application's connection to a raft-lock cluster. One client has one session, to which all its
 * locks belong. It opens the session at the first call that needs it and keeps it alive until the
 * client is closed. One client per application is enough: it serves any number of threads.
 *
 * <pre>{@code
 * RaftLockClient client = RaftLockClient.builder()
 *         .endpoints("lock-1.example:7401", "lock-2.example:7401", "lock-3.example:7401")
 *         .clientName("billing")
 *         .build();
 * client.lock("orders/42").run(() -> pay(42));
 * }</pre>
 *
 * <p>If the cluster is unreachable for about the session's time to live, the session and all its
 * locks are lost. The client decides this without contacting the cluster, by measuring its
 * <em>lease</em> on its local clock. The lease is the period for which it may trust its session and
 * holds. The next call opens a new session. {@link #addSessionListener} and {@link LockGrant#lost}
 * report the loss.
 *
 * <p>Two locks, semaphores, latches or elections are equal if the same client returned them for
 * equal arguments.
 *
 * <p>All methods are safe for use by several threads.
 */
public final class RaftLockClient implements AutoCloseable {
    static {
        ApiAccess.install(new PackageAccess());
    }

    private final ClientCore core;
    private final Locks locks;

    private RaftLockClient(ClientCore core) {
        this.core = core;
        this.locks = core.locks();
    }

    /** Returns a builder with defaults for everything but the endpoints. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the lock with the given name. Does not contact the cluster, and may be called any
     * number of times.
     *
     * @param name 1 to 512 bytes of UTF-8 without control characters
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     */
    public DistributedLock lock(String name) {
        return locks.lock(new LockKey(Arguments.lockName(name), LockMode.MUTEX));
    }

    /**
     * Returns several locks as one: all are acquired together, or none is. Threads that list the
     * same locks in different orders therefore cannot deadlock. Does not contact the cluster, and
     * may be called any number of times.
     *
     * <p>The members of the set are the same locks that {@link #lock} returns for these names, so
     * the set and the single locks exclude each other. A thread that holds the set cannot also
     * acquire one of its locks, alone or in another set. Nor can a thread that holds one of the
     * locks acquire the set. Such a call is refused at once with {@link RefusalCode#ALREADY_HELD}.
     *
     * @param names up to 32; the order does not matter
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if a name is not valid
     * @throws IllegalArgumentException if there is no name, or more than 32
     */
    public DistributedLock lockSet(String... names) {
        Objects.requireNonNull(names, "names");
        return locks.lock(LockKey.ofSet(Stream.of(names).map(Arguments::lockName).toList()));
    }

    /**
     * Returns the latch with the given name. Does not contact the cluster, and may be called any
     * number of times.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @param count from 1 to 1,000,000, the same in all applications
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws IllegalArgumentException if the count is out of bounds
     */
    public DistributedLatch latch(String name, int count) {
        return locks.latch(Arguments.lockName(name), count);
    }

    /** Takes up a detached hold, as {@link #takeUp(DetachedHold, AcquireOptions)} does. */
    public Optional<LockGrant> takeUp(DetachedHold hold) {
        return takeUp(hold, AcquireOptions.defaults());
    }

    /**
     * Takes up a detached hold: claims the lock that {@link LockGrant#detach} left reserved, ahead
     * of any waiters. The hold may have been detached by this or any other application. The grant
     * has a new token. Not interruptible; the interrupt flag stays set.
     *
     * <p>If the call fails, the client cancels it, even if the client is closed right afterwards.
     * The cluster then keeps the reservation, and the call can be retried. However, if the failed
     * call did take effect in the cluster, the reservation is lost in these cases:
     *
     * <ul>
     *   <li>The session ends before the cancellation arrives.
     *   <li>{@link #close()} cannot reach the cluster.
     * </ul>
     *
     * @return the grant, or empty if the reservation has expired or was already taken up
     * @throws ClusterUnavailableException if there is no response within the request timeout
     */
    public Optional<LockGrant> takeUp(DetachedHold hold, AcquireOptions options) {
        Objects.requireNonNull(hold, "hold");
        return locks.takeUp(Arguments.lockName(hold.lockName()), hold, options);
    }

    /**
     * Returns the read-write lock with the given name. Does not contact the cluster, and may be
     * called any number of times. While the name is in use as one kind of lock, acquires of any
     * other kind are refused with {@link RefusalCode#WRONG_KIND}.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     */
    public DistributedReadWriteLock readWriteLock(String name) {
        return locks.readWriteLock(Arguments.lockName(name));
    }

    /**
     * Returns the semaphore with the given name. Does not contact the cluster, and may be called
     * any number of times. As long as a permit is held, acquires by clients that declare a
     * different number of permits are refused with {@link RefusalCode#WRONG_KIND}, as are other
     * kinds of lock.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @param permits from 1 to 1,000,000, for all clients together
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws IllegalArgumentException if the number of permits is out of bounds
     */
    public DistributedSemaphore semaphore(String name, int permits) {
        return locks.semaphore(Arguments.lockName(name), permits);
    }

    /**
     * Returns a fixed number of locks that any number of keys share. Does not contact the cluster,
     * and may be called any number of times.
     *
     * @param name the names of the locks are {@code name#0}, {@code name#1} and so on
     * @param stripes the number of locks, at least 1; must be the same in all applications
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws IllegalArgumentException if there are no stripes
     */
    public StripedLock striped(String name, int stripes) {
        LockName baseName = Arguments.lockName(name);
        if (stripes < 1) {
            throw new IllegalArgumentException("stripes must be at least 1, not " + stripes);
        }
        // The last stripe has the longest name, which must be valid too.
        LockName _ = Arguments.lockName(ClusterStripedLock.nameOf(name, stripes - 1));
        return locks.striped(baseName, stripes);
    }

    /**
     * Returns the election with the given name, whose leader holds the lock of the same name. Does
     * not contact the cluster, and may be called any number of times.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     */
    public LeaderElection election(String name) {
        return locks.election(Arguments.lockName(name));
    }

    /**
     * Asks the cluster who holds a lock. If there are several holders, returns the oldest. The
     * result was true at some moment during the call, because the leader responds only after a
     * majority has confirmed its leadership. Opens no session. Not interruptible; the interrupt
     * flag stays set.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @return the holder, or empty if nobody holds the lock
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws ClusterUnavailableException if there is no response within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    public Optional<LockInfo> describe(String name) {
        return core.queries().describe(Arguments.lockName(name));
    }

    /**
     * Asks the cluster, as {@link #describe} does, for the holders and waiters of a lock.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @return the details, or empty if the lock has neither holders nor waiters
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws ClusterUnavailableException if there is no response within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    public Optional<LockDetails> details(String name) {
        return core.queries().details(Arguments.lockName(name));
    }

    /**
     * Asks the cluster, as {@link #describe} does, whether a lock is still held by the grant with
     * this token. If there are several holders, each one that {@link #details} lists has a current
     * token.
     *
     * <p>The lock may be lost just after this check. Storage that compares tokens itself is safe
     * from that race, so this method is meant for storage that cannot compare them.
     *
     * @param name a valid lock name, as for {@link #lock}
     * @param token from {@link LockGrant#token}
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws ClusterUnavailableException if there is no response within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    public TokenStatus validate(String name, FencingToken token) {
        Objects.requireNonNull(token, "token");
        return core.queries().validate(Arguments.lockName(name), token);
    }

    /**
     * Checks that the cluster has a leader and a majority now, for example in a readiness probe.
     * Opens no session, needs no right and changes nothing. Not interruptible; the interrupt flag
     * stays set.
     *
     * @param timeout must be positive; two seconds cover most leader changes
     * @return the response time, including the search for the leader if the client had none
     * @throws LockRefusedException with {@link RefusalCode#DENIED} if the cluster has users, and
     *     the credentials are wrong or missing
     * @throws ClusterUnavailableException if there is no response in time
     * @throws IllegalArgumentException if the timeout is zero or negative
     * @throws IllegalStateException if the client is closed
     */
    public Duration ping(Duration timeout) {
        return core.queries().ping(Durations.requirePositive(timeout, "timeout"));
    }

    Queries queries() {
        return core.queries();
    }

    /** Returns the id of the session, as in the nodes' logs, or empty if none is open. */
    public Optional<SessionId> sessionId() {
        return Optional.ofNullable(core.router().keeper().session()).flatMap(ClientSession::id);
    }

    /** Returns the state of the session, according to the local clock. */
    public SessionState sessionState() {
        return core.router().keeper().state();
    }

    /**
     * Adds a listener for all further events of the session.
     *
     * @param listener called on the callback executor
     */
    public void addSessionListener(SessionListener listener) {
        core.router().keeper().events().add(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Removes a listener.
     *
     * @param listener the listener to remove; nothing happens if it was not added
     */
    public void removeSessionListener(SessionListener listener) {
        core.router().keeper().events().remove(listener);
    }

    /**
     * Closes the client once its holders have finished, waiting for them for up to ten seconds.
     *
     * <ol>
     *   <li>Election candidates resign. Waiting acquires, and all later ones, fail with {@link
     *       IllegalStateException}.
     *   <li>The call waits until no lock is in use. It does not wait for the locks of the calling
     *       thread or of threads that have ended, or for grants that were garbage collected. Any
     *       other grant that is open counts as in use.
     *   <li>The session is closed, which frees the remaining locks. But if the time has run out,
     *       the holders lose their locks with {@link LossReason#CLIENT_CLOSED}, and the session is
     *       left to expire, so that they have time to stop before anybody else gets the locks.
     * </ol>
     *
     * <p>The last step takes at most two seconds: if the cluster is not reached in that time, the
     * locks become free when the session expires. Releases under way are confirmed first. A {@link
     * LockGrant#detach} that is not confirmed in time fails with {@link LockLostException}.
     *
     * <p>Not interruptible; the interrupt flag stays set. Closing a closed client does nothing.
     */
    @Override
    public void close() {
        core.shutdown().close();
    }

    /**
     * Closes the client as {@link #close()} does, but waits for holders, and for the confirmation
     * of their releases, for the given time. The time also runs out if the thread is interrupted,
     * whose interrupt flag stays set, or if another thread's call to close the client runs out of
     * time.
     *
     * @param timeout how long to wait for the holders. {@link Duration#ZERO} frees all locks at
     *     once, even if somebody is still working under them. A negative time has already run out
     */
    public void close(Duration timeout) {
        core.shutdown().close(Objects.requireNonNull(timeout, "timeout"));
    }

    /**
     * Delays {@link #close()} until the given work completes, as a held lock would. {@link #takeUp}
     * remains usable in the meantime. This is meant for work under a {@link DetachedHold}, which
     * needs this client to claim and release its lock at the end.
     *
     * @param work completes, in any way, when it no longer needs this client
     */
    public void delayCloseUntil(CompletionStage<?> work) {
        core.router().delayCloseUntil(Objects.requireNonNull(work, "work"));
    }

    /** Returns a description of the client and its session, without contacting the cluster. */
    @Override
    public String toString() {
        String session = sessionId().map(id -> ", session " + id).orElse("");
        return "RaftLockClient[%s%s, %s]".formatted(core.name(), session, sessionState());
    }

    /** Builds clients. Not safe for use by several threads. */
    public static final class Builder {
        private static final Duration SHORTEST_TTL =
                Duration.ofMillis(ProtocolLimits.MIN_SESSION_TTL_MILLIS);
        private static final Duration LONGEST_TTL =
                Duration.ofMillis(ProtocolLimits.MAX_SESSION_TTL_MILLIS);

        private List<HostPort> endpoints = List.of();
        private String cluster = "";
        private Duration sessionTtl = Duration.ofSeconds(10);
        private Duration requestTimeout = Duration.ofSeconds(5);
        private Duration cacheFor = Duration.ZERO;
        private boolean asyncRelease;
        private HandOffLimit handOff = HandOffLimit.NONE;
        private String clientName = "";
        private @Nullable Executor callbackExecutor;
        private UnavailablePolicy whenUnavailable = UnavailablePolicy.WAIT;
        private @Nullable Credentials credentials;
        private @Nullable TlsOptions tls;
        private Duration longWaitThreshold = Duration.ofSeconds(30);
        private ClientTracing tracing = ClientTracing.NONE;

        /** Creates the metrics, given the client's name. */
        private Function<String, ClientMetrics> metrics = client -> ClientMetrics.NONE;

        private Builder() {}

        /** As {@link #fromEnvironment(Map)}, with the environment of this process. */
        public Builder fromEnvironment() {
            return fromEnvironment(System.getenv());
        }

        /**
         * Takes settings from the variables that the commands read: {@code RAFT_LOCK_ENDPOINTS},
         * {@code RAFT_LOCK_CLUSTER}, {@code RAFT_LOCK_CA}, {@code RAFT_LOCK_SERVER_NAME}, {@code
         * RAFT_LOCK_CERT} with {@code RAFT_LOCK_KEY}, and {@code RAFT_LOCK_USER} with {@code
         * RAFT_LOCK_SECRET_FILE}. A variable that is unset or blank leaves its setting as it is. A
         * CA, a certificate or a server name turns TLS on.
         *
         * @throws IllegalArgumentException if a value is invalid, one of a pair is missing, or the
         *     secret cannot be read
         */
        public Builder fromEnvironment(Map<String, String> environment) {
            Variables variables = new Variables(Objects.requireNonNull(environment, "environment"));
            endpoints =
                    variables
                            .parse("ENDPOINTS", list -> Endpoints.parse(list.split("[,\\s]+", 0)))
                            .orElse(endpoints);
            cluster = variables.parse("CLUSTER", ClusterPin::parse).orElse(cluster);
            variables.credentials().ifPresent(this::credentials);
            variables
                    .tls(Objects.requireNonNullElse(tls, TlsOptions.defaults()))
                    .ifPresent(this::tls);
            return this;
        }

        /**
         * Sets the client addresses of one or more nodes; the client discovers the others from the
         * cluster, and follows membership changes. Replaces any addresses set earlier.
         *
         * @param addresses each {@code host:port} or {@code [IPv6]:port}; one string may contain
         *     several, separated by commas
         * @throws IllegalArgumentException if one of them is not an address
         */
        public Builder endpoints(String... addresses) {
            Objects.requireNonNull(addresses, "addresses");
            for (String address : addresses) {
                Objects.requireNonNull(address, "address");
            }
            endpoints = Endpoints.parse(addresses);
            return this;
        }

        /**
         * Sets the cluster that the client expects at its endpoints. Nodes of other clusters count
         * as unreachable. Default: the cluster that most of the responding endpoints belong to when
         * the client first connects.
         *
         * <p>A name stays the same when a cluster is restored. An id is unique, but a restored
         * cluster has a new one, which a client needs at its next start.
         *
         * @param nameOrId {@code cluster} in the nodes' configuration, {@code clusterId} in the
         *     output of {@code raft-lock status --json}, or empty for the default
         * @throws IllegalArgumentException if no cluster can have this name or id
         */
        public Builder cluster(String nameOrId) {
            cluster = ClusterPin.parse(Objects.requireNonNull(nameOrId, "nameOrId"));
            return this;
        }

        /**
         * Sets the time to live of the session: how long the cluster keeps the locks of a client
         * that it does not hear from. A short TTL frees a dead client's locks sooner; a long one
         * survives longer pauses. Default: 10 seconds. Below about 5 seconds, a leader failure can
         * cost the client its locks, because no node confirms the session until the next leader is
         * elected.
         *
         * @param ttl from half a second to a day, in whole milliseconds
         * @throws IllegalArgumentException if it is out of these bounds
         */
        public Builder sessionTtl(Duration ttl) {
            Objects.requireNonNull(ttl, "ttl");
            if (ttl.compareTo(SHORTEST_TTL) < 0 || ttl.compareTo(LONGEST_TTL) > 0) {
                throw new IllegalArgumentException(
                        "sessionTtl must be from %s to %s, but was %s"
                                .formatted(
                                        Durations.seconds(SHORTEST_TTL),
                                        Durations.seconds(LONGEST_TTL),
                                        Durations.seconds(ttl)));
            }
            sessionTtl = Duration.ofMillis(ttl.toMillis());
            return this;
        }

        /**
         * Sets how long calls that do not wait for a lock keep trying to reach the cluster.
         * Default: 5 seconds.
         *
         * @param timeout must be positive
         * @throws IllegalArgumentException if it is zero or negative
         */
        public Builder requestTimeout(Duration timeout) {
            Objects.requireNonNull(timeout, "timeout");
            requestTimeout = Durations.requirePositive(timeout, "requestTimeout");
            return this;
        }

        /**
         * Sets what acquires do while the cluster is unavailable to this client. Default: {@link
         * UnavailablePolicy#WAIT}.
         *
         * @param policy the default for acquires that set no policy ({@link
         *     AcquireOptions#whenUnavailable})
         */
        public Builder whenUnavailable(UnavailablePolicy policy) {
            if (Objects.requireNonNull(policy, "policy") == UnavailablePolicy.LOCAL) {
                throw new IllegalArgumentException(
                        "UnavailablePolicy.LOCAL can only be set for individual acquires: see"
                                + " AcquireOptions.whenUnavailable");
            }
            whenUnavailable = policy;
            return this;
        }

        /**
         * Caches locks in this client for the given time after they are released, so that it can
         * acquire them again without contacting the cluster. Default: zero, which disables caching.
         *
         * @param time the default for acquires that set no cache time; see {@link
         *     AcquireOptions#cacheFor}
         * @throws IllegalArgumentException if the time is negative, or more than ten years
         */
        public Builder cacheFor(Duration time) {
            cacheFor = Durations.requireCacheTime(time);
            return this;
        }

        /**
         * Sets whether releases return without waiting for the cluster. Default: false.
         *
         * @param enabled the default for acquires that do not set this option; see {@link
         *     AcquireOptions#asyncRelease}
         */
        public Builder asyncRelease(boolean enabled) {
            asyncRelease = enabled;
            return this;
        }

        /**
         * Lets callers in this client pass cached locks to each other. The given limits apply while
         * another client is waiting; see {@link AcquireOptions#localHandOff}. Requires {@link
         * #cacheFor}. Default: off.
         *
         * @throws IllegalArgumentException if a limit is negative, or if {@code maxTime} is zero
         *     and {@code maxTurns} is not
         */
        public Builder localHandOff(int maxTurns, Duration maxTime) {
            handOff = new HandOffLimit(maxTurns, maxTime);
            return this;
        }

        /**
         * Sets a name for this client. It appears in the nodes' logs and in {@link
         * LockInfo#clientName}. Default: none.
         *
         * @param name at most 1024 bytes of UTF-8
         * @throws IllegalArgumentException if it is longer
         */
        public Builder clientName(String name) {
            Objects.requireNonNull(name, "name");
            clientName = Arguments.checkLength(name, "clientName");
            return this;
        }

        /**
         * Sets the user that the client authenticates as. Calls that this user may not make fail
         * with {@link RefusalCode#DENIED}. Default: none, which is for clusters without users, and
         * for clients that authenticate with a certificate.
         *
         * @param credentials the user's name and secret
         */
        public Builder credentials(Credentials credentials) {
            this.credentials = Objects.requireNonNull(credentials, "credentials");
            return this;
        }

        /**
         * Encrypts all connections with TLS 1.3, which the nodes must be configured for. Default:
         * not encrypted.
         *
         * @param options the CAs to trust and the client certificate, if any
         */
        public Builder tls(TlsOptions options) {
            tls = Objects.requireNonNull(options, "options");
            return this;
        }

        /**
         * Sets the executor for listeners and the dependent stages of futures. By default, the
         * client uses its own daemon threads, and starts another one for each callback that blocks.
         * The context class loader of these threads is the one that loaded the client library.
         * These threads also run tasks that the executor refuses or would run on the calling
         * thread.
         *
         * <p>Tasks on the executor may call methods that block, and may wait for the future of an
         * acquire. However, stages derived from that future, and the future of a release, complete
         * on the executor: a task that waits for them needs a second executor thread.
         *
         * <p>By default, session listeners and election observers run on threads separate from all
         * other callbacks. With a custom executor their events have priority, but they wait if all
         * its threads are blocked. Candidates never use the executor.
         *
         * @param executor the executor, which must not drop tasks silently. The client does not
         *     shut it down
         */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = executor;
            return this;
        }

        /**
         * Sets how long a call may wait for a lock before the client logs a warning that names the
         * holder. The warning is logged once per call. Default: 30 seconds.
         *
         * @param threshold must be positive
         * @throws IllegalArgumentException if it is zero or negative
         */
        public Builder longWaitThreshold(Duration threshold) {
            longWaitThreshold = Durations.requirePositive(threshold, "threshold");
            return this;
        }

        /**
         * As {@link #meterRegistry(MeterRegistry, Function)}, with the {@code lock} tag always set
         * to {@code none}.
         */
        public Builder meterRegistry(MeterRegistry registry) {
            return meterRegistry(registry, lock -> "none");
        }

        /**
         * Adds the client's meters to a Micrometer registry until the client is closed. Their names
         * begin with {@code raftlock.client}, and the tag {@code client} has the name of the
         * client. Default: no meters.
         *
         * @param lockTag maps a lock name to the value of the {@code lock} tag, such as {@code
         *     orders} for {@code orders/42}. Each value gets its own meters, so keep the number of
         *     values small. Must return quickly
         */
        public Builder meterRegistry(
                MeterRegistry registry, Function<? super String, String> lockTag) {
            Objects.requireNonNull(registry, "registry");
            Objects.requireNonNull(lockTag, "lockTag");
            metrics = client -> MicrometerMetrics.create(registry, lockTag, client);
            return this;
        }

        /**
         * Reports each wait for a lock as the Micrometer observation {@code raftlock.acquire},
         * which a tracer records as a span in the caller's trace. Also makes {@link
         * DistributedLock#runAsync} keep the caller's current observation. Default: no
         * observations.
         *
         * @param registry the registry, whose handlers run on the caller's thread or on the
         *     callback executor, and must not acquire locks. An exception from a handler does not
         *     affect the lock
         */
        public Builder observationRegistry(ObservationRegistry registry) {
            tracing = MicrometerTracing.create(Objects.requireNonNull(registry, "registry"));
            return this;
        }

        /**
         * Builds the client. This method does not wait for a connection; the first call that needs
         * the cluster waits instead.
         *
         * @throws IllegalStateException if there are no endpoints
         * @throws IllegalArgumentException if a file or certificate of {@link #tls} cannot be used,
         *     or {@link #localHandOff} is set without {@link #cacheFor}
         */
        public RaftLockClient build() {
            validateSettings();
            List<String> addresses = endpoints.stream().map(HostPort::toString).toList();
            return build(Platform.real(tls == null ? null : tls.open(addresses)));
        }

        /** Builds a client on the given platform, which tests simulate. */
        RaftLockClient build(Platform platform) {
            validateSettings();
            Login login =
                    credentials == null
                            ? null
                            : new Login(credentials.user(), credentials.secret());
            ClientSettings settings =
                    new ClientSettings(
                            endpoints,
                            cluster,
                            sessionTtl,
                            requestTimeout,
                            cacheFor,
                            handOff,
                            longWaitThreshold,
                            whenUnavailable,
                            asyncRelease,
                            clientName,
                            login,
                            callbackExecutor,
                            metrics,
                            tracing);
            return new RaftLockClient(ClientCore.create(settings, platform));
        }

        private void validateSettings() {
            handOff.requireCaching(cacheFor);
            if (endpoints.isEmpty()) {
                throw new IllegalStateException(
                        "a client needs the address of at least one node; call"
                                + " endpoints(\"host:port\"), or set RAFT_LOCK_ENDPOINTS for fromEnvironment()");
            }
        }

        @Override
        public String toString() {
            String nodes = endpoints.stream().map(HostPort::toString).collect(joining(", "));
            return "RaftLockClient.Builder[%sendpoints %s]"
                    .formatted(clientName.isEmpty() ? "" : clientName + ", ", nodes);
        }
    }
}
