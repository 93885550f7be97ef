package io.raftlock.client;

import static java.util.stream.Collectors.joining;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftlock.client.internal.ClientCore;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.HandOffLimit;
import io.raftlock.client.internal.base.LockKey;
import io.raftlock.client.internal.bridge.ApiAccess;
import io.raftlock.client.internal.bridge.ClientMetrics;
import io.raftlock.client.internal.bridge.ClientSettings;
import io.raftlock.client.internal.bridge.MicrometerMetrics;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.link.Address;
import io.raftlock.client.internal.locks.ClusterStripedLock;
import io.raftlock.client.internal.locks.Locks;
import io.raftlock.client.internal.session.ClientSession;
import io.raftlock.client.internal.session.SessionKeeper;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A program's connection to the locks of a cluster. One client has one session, to which all its
 * locks belong. It opens the session at the first call that needs it and keeps it alive until the
 * client is closed. One client per program is enough: it serves any number of threads.
 *
 * <pre>{@code
 * RaftLockClient client = RaftLockClient.builder()
 *         .endpoints("lock-1.example:7401", "lock-2.example:7401", "lock-3.example:7401")
 *         .clientName("billing")
 *         .build();
 * client.lock("orders/42").run(() -> pay(42));
 * }</pre>
 *
 * <p>If the cluster is not reached for about the session's time to live, the session and all its
 * locks are lost. The client decides this by this process's clock, without any message. The next
 * call opens a new session. {@link #addSessionListener} and {@link LockGrant#lost} report the loss.
 *
 * <p>Locks, semaphores, latches and elections that one client returns for equal arguments are
 * equal.
 *
 * <p>All methods are safe for use by several threads.
 */
public final class RaftLockClient implements AutoCloseable {
    static {
        ApiAccess.install(new PackageAccess());
    }

    private final ClientCore core;
    private final Locks locks;
    private final SessionKeeper keeper;

    private RaftLockClient(ClientCore core) {
        this.core = core;
        this.locks = core.locks();
        this.keeper = core.router().keeper();
    }

    /** Returns a builder with defaults for everything but the endpoints. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the lock of that name. Sends nothing, and may be called any number of times.
     *
     * @param name 1 to 512 bytes of UTF-8 without control characters
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     */
    public DistributedLock lock(String name) {
        return locks.lock(new LockKey(Arguments.lockName(name), LockMode.MUTEX));
    }

    /**
     * Returns several locks as one: all are acquired together, or none is. So threads that need the
     * same locks in different orders cannot block each other. Sends nothing, and may be called any
     * number of times.
     *
     * <p>They are the locks that {@link #lock} returns for each of the names, and exclude these.
     * But a thread that holds them as a set cannot also lock one of them, alone or in another set,
     * nor the reverse: that is refused at once with {@link RefusalCode#ALREADY_HELD}.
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
     * Returns the latch of that name. Sends nothing, and may be called any number of times.
     *
     * @param name as of {@link #lock}
     * @param count from 1 to 1,000,000, the same in all programs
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
     * Takes up a hold that was detached ({@link LockGrant#detach}), by whatever program, ahead of
     * those that wait for the lock. The grant has a new token. Not interruptible; the interrupt
     * flag stays set.
     *
     * <p>If the call fails, the client cancels it, also when it is closed next. The cluster then
     * keeps the reservation, and the call can be repeated. But if the session ends before the
     * cancel arrives, or {@link #close()} does not reach the cluster, a take-up that took effect
     * ends with the session, and the reservation is gone. The same holds if a node of the cluster
     * is too old to restore it.
     *
     * @return empty if its time is over, or it was taken up before
     * @throws ClusterUnavailableException if there is no answer within the request timeout
     */
    public Optional<LockGrant> takeUp(DetachedHold hold, AcquireOptions options) {
        Objects.requireNonNull(hold, "hold");
        return locks.takeUp(Arguments.lockName(hold.lockName()), hold, options);
    }

    /**
     * Returns the read-write lock of that name. Sends nothing, and may be called any number of
     * times. A name in use can only be used as one kind of lock: others are refused with {@link
     * RefusalCode#WRONG_KIND}.
     *
     * @param name as of {@link #lock}
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     */
    public DistributedReadWriteLock readWriteLock(String name) {
        return locks.readWriteLock(Arguments.lockName(name));
    }

    /**
     * Returns the semaphore of that name. Sends nothing, and may be called any number of times. As
     * long as a permit is held, acquires by clients that give another number of permits are refused
     * with {@link RefusalCode#WRONG_KIND}, as are other kinds of lock.
     *
     * @param name as of {@link #lock}
     * @param permits from 1 to 1,000,000, for all clients together
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws IllegalArgumentException if the number of permits is out of bounds
     */
    public DistributedSemaphore semaphore(String name, int permits) {
        return locks.semaphore(Arguments.lockName(name), permits);
    }

    /**
     * Returns a fixed number of locks that any number of keys share. Sends nothing, and may be
     * called any number of times.
     *
     * @param name the names of the locks are {@code name#0}, {@code name#1} and so on
     * @param stripes the number of locks, at least 1; has to be the same in all programs
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws IllegalArgumentException if there are no stripes
     */
    public StripedLock striped(String name, int stripes) {
        LockName valid = Arguments.lockName(name);
        if (stripes < 1) {
            throw new IllegalArgumentException("stripes must be at least 1, not " + stripes);
        }
        LockName unused = Arguments.lockName(ClusterStripedLock.nameOf(name, stripes - 1));
        return locks.striped(valid, stripes);
    }

    /**
     * Returns the election of that name, whose leader holds the lock of the same name. Sends
     * nothing, and may be called any number of times.
     *
     * @param name as of {@link #lock}
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     */
    public LeaderElection election(String name) {
        return locks.election(Arguments.lockName(name));
    }

    /**
     * Asks the cluster who holds a lock; of several holders, it is the one that has had the lock
     * for longest. The answer was true at some moment during the call: the leader gives it only
     * after a majority has confirmed that it leads. Opens no session. Not interruptible; the
     * interrupt flag stays set.
     *
     * @param name as of {@link #lock}
     * @return empty if nobody holds it
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws ClusterUnavailableException if there is no answer within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    public Optional<LockInfo> describe(String name) {
        return core.queries().describe(Arguments.lockName(name));
    }

    /**
     * Asks the cluster, as {@link #describe} does, for all who hold a lock and all who wait for it.
     *
     * @param name as of {@link #lock}
     * @return empty if there are none
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid,
     *     or {@link RefusalCode#INCOMPATIBLE} if a node of the cluster is too old
     * @throws ClusterUnavailableException if there is no answer within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    public Optional<LockDetails> details(String name) {
        return core.queries().details(Arguments.lockName(name));
    }

    /**
     * Asks the cluster, as {@link #describe} does, whether a lock is still held by the grant with
     * this token. Of several holders, each that {@link #details} lists has a current token. The
     * lock may be lost a moment later. Storage that compares tokens is safe from that too; this
     * method is for storage that cannot.
     *
     * @param name as of {@link #lock}
     * @param token as of {@link LockGrant#token}
     * @throws LockRefusedException with {@link RefusalCode#INVALID_NAME} if the name is not valid
     * @throws ClusterUnavailableException if there is no answer within the request timeout
     * @throws IllegalStateException if the client is closed
     */
    public TokenStatus validate(String name, FencingToken token) {
        Objects.requireNonNull(token, "token");
        return core.queries().validate(Arguments.lockName(name), token);
    }

    /**
     * Checks that the cluster has a leader and a majority now, such as for a readiness probe. Opens
     * no session and changes nothing. Not interruptible; the interrupt flag stays set.
     *
     * @param timeout more than zero; two seconds bridge most changes of leader
     * @return how long the answer took, with the search for the leader if the client had none
     * @throws ClusterUnavailableException if there is no answer in time
     * @throws IllegalArgumentException if the timeout is zero or negative
     * @throws IllegalStateException if the client is closed
     */
    public Duration ping(Duration timeout) {
        return core.queries().ping(Durations.requirePositive(timeout, "timeout"));
    }

    /** Returns the id of the session, as in the nodes' logs, or empty if none is open. */
    public Optional<SessionId> sessionId() {
        return Optional.ofNullable(keeper.session()).flatMap(ClientSession::id);
    }

    /** Returns the state of the session, by the clock of this process. */
    public SessionState sessionState() {
        return keeper.state();
    }

    /**
     * Adds a listener for all further events of the session.
     *
     * @param listener called on the callback executor
     */
    public void addSessionListener(SessionListener listener) {
        keeper.events().add(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Removes a listener.
     *
     * @param listener to remove; nothing happens if it was not added
     */
    public void removeSessionListener(SessionListener listener) {
        keeper.events().remove(listener);
    }

    /**
     * Closes the session, which releases all its locks, and ends the client's threads. Takes at
     * most two seconds: if the cluster is not reached in that time, the locks become free when the
     * session expires. Releases that were not awaited ({@link AcquireOptions#asyncRelease}) are
     * confirmed first. Calls that wait, and all later ones, fail with {@link
     * IllegalStateException}. Grants that are held are lost with {@link LossReason#CLIENT_CLOSED};
     * {@link #close(Duration)} waits for them. Candidates resign; their listeners and tasks have
     * one second to return before others can be elected. Call {@link Candidate#resign} first to
     * wait for them. Not interruptible; the interrupt flag stays set. A second call does nothing.
     */
    @Override
    public void close() {
        core.shutdown().close();
    }

    /**
     * Closes the client after its holders have finished. Acquires that wait, and all later ones,
     * fail with {@link IllegalStateException} at once, and candidates resign. Locks that are held
     * stay held until they are released or the time is up. Then the client is closed as by {@link
     * #close()}, which other threads may call earlier.
     *
     * <p>An interrupt ends the wait: the client is closed at once, and the interrupt flag stays
     * set.
     *
     * @param longest how long to wait for the holders
     */
    public void close(Duration longest) {
        Objects.requireNonNull(longest, "longest");
        core.shutdown().awaitHolders(longest);
        core.shutdown().close();
    }

    /**
     * Makes {@link #close(Duration)} wait for work as it waits for holders, and serve {@link
     * #takeUp} meanwhile. For work under a detached hold, which needs this client to free its lock.
     * {@link #close()} does not wait.
     *
     * @param work completes, in any way, when it no longer needs this client
     */
    public void delayCloseUntil(CompletionStage<?> work) {
        core.router().delayCloseUntil(Objects.requireNonNull(work, "work"));
    }

    /** Names the client and its session. Sends nothing. */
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

        private List<Address> endpoints = List.of();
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

        /** Returns the metrics of a client with that name. */
        private Function<String, ClientMetrics> metrics = client -> ClientMetrics.NONE;

        private Builder() {}

        /**
         * Sets the client addresses of one or more nodes; the client learns the others from the
         * cluster, also when they change. Replaces earlier ones.
         *
         * @param addresses each {@code host:port} or {@code [IPv6]:port}; one text may contain
         *     several, separated by commas
         * @throws IllegalArgumentException if one of them is not an address
         */
        public Builder endpoints(String... addresses) {
            Objects.requireNonNull(addresses, "addresses");
            for (String each : addresses) {
                Objects.requireNonNull(each, "address");
            }
            endpoints = Address.parseAll(addresses);
            return this;
        }

        /**
         * Sets the time to live of the session: how long the cluster keeps the locks of a client
         * that it does not hear from. Short times free a dead client's locks sooner, long ones
         * survive longer pauses. Default 10 seconds. Below about 5 seconds, a failing leader can
         * cost the client its locks, because nobody answers until the next one is elected.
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
         * Sets how long calls that do not wait for a lock look for the cluster. Default 5 seconds.
         *
         * @param timeout more than zero
         * @throws IllegalArgumentException if it is zero or negative
         */
        public Builder requestTimeout(Duration timeout) {
            Objects.requireNonNull(timeout, "timeout");
            requestTimeout = Durations.requirePositive(timeout, "requestTimeout");
            return this;
        }

        /**
         * Sets what acquires do while the cluster does not serve this client. Default: {@link
         * UnavailablePolicy#WAIT}.
         *
         * @param policy for all acquires without one of their own ({@link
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
         * Lets locks stay with this client for that time after their release, so that it can take
         * them again without a message. Default: zero, which gives each lock back with its release.
         *
         * @param time for all acquires without one of their own; see {@link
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
         * @param enabled for all acquires without a setting of their own; see {@link
         *     AcquireOptions#asyncRelease}
         */
        public Builder asyncRelease(boolean enabled) {
            asyncRelease = enabled;
            return this;
        }

        /**
         * Lets callers in this client pass cached locks to each other, within these limits while
         * another client waits; see {@link AcquireOptions#localHandOff}. Needs {@link #cacheFor}.
         * Default: off.
         *
         * @throws IllegalArgumentException if a limit is negative, or only the time is zero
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
            clientName = Arguments.requireShort(name, "clientName");
            return this;
        }

        /**
         * Sets as which user the client asks. Calls that this user may not make fail with {@link
         * RefusalCode#DENIED}. Default: none, which is for clusters without users, and for clients
         * that show a certificate.
         *
         * @param credentials of a user of the cluster
         */
        public Builder credentials(Credentials credentials) {
            this.credentials = Objects.requireNonNull(credentials, "credentials");
            return this;
        }

        /**
         * Encrypts all connections with TLS 1.3, which the nodes must be configured for. Default:
         * not encrypted.
         *
         * @param options whom the client trusts, and what it shows
         */
        public Builder tls(TlsOptions options) {
            tls = Objects.requireNonNull(options, "options");
            return this;
        }

        /**
         * Sets the executor for listeners and dependents of futures. Default: daemon threads of the
         * client, one for each callback that blocks, whose context class loader is the client's.
         * These threads also run tasks that the executor refuses or would run on the calling
         * thread.
         *
         * <p>Tasks on the executor may call methods that block, and may wait for the future of an
         * acquire. Stages made from that future, and the future of a release, complete on the
         * executor: a task that waits for them needs another thread of it.
         *
         * <p>By default, session listeners and election observers have threads apart from all other
         * callbacks. An executor gets their events first, but they wait if all its threads are
         * blocked. Candidates never use it.
         *
         * @param executor is not shut down by the client; must not drop tasks silently
         */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = executor;
            return this;
        }

        /**
         * Sets after which wait for a lock the client logs a warning that names the holder, once
         * for each call. Default 30 seconds.
         *
         * @param threshold more than zero
         * @throws IllegalArgumentException if it is zero or negative
         */
        public Builder longWaitThreshold(Duration threshold) {
            longWaitThreshold = Durations.requirePositive(threshold, "threshold");
            return this;
        }

        /** As {@link #meterRegistry(MeterRegistry, Function)}, without a tag for locks. */
        public Builder meterRegistry(MeterRegistry registry) {
            return meterRegistry(registry, lock -> "none");
        }

        /**
         * Adds the client's meters to a registry of Micrometer until the client is closed. Their
         * names begin with {@code raftlock.client}, and the tag {@code client} has the name of the
         * client. Default: no meters.
         *
         * @param lockTag returns the tag {@code lock} for the name of a lock, such as {@code
         *     orders} for {@code orders/42}. Each value has meters of its own, so let there be few.
         *     Must return quickly
         */
        public Builder meterRegistry(
                MeterRegistry registry, Function<? super String, String> lockTag) {
            Objects.requireNonNull(registry, "registry");
            Objects.requireNonNull(lockTag, "tag");
            metrics = client -> MicrometerMetrics.create(registry, lockTag, client);
            return this;
        }

        /**
         * Builds the client. Does not wait for the cluster: the first call that needs it does.
         *
         * @throws IllegalStateException if there are no endpoints
         * @throws IllegalArgumentException if a file of {@link #tls} cannot be used, or {@link
         *     #localHandOff} is set without {@link #cacheFor}
         */
        public RaftLockClient build() {
            requireComplete();
            return build(Platform.real(tls == null ? null : tls.open()));
        }

        /** Builds a client on that platform, which tests simulate. */
        RaftLockClient build(Platform platform) {
            requireComplete();
            Login login =
                    credentials == null
                            ? null
                            : new Login(credentials.user(), credentials.secret());
            ClientSettings settings =
                    new ClientSettings(
                            endpoints,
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
                            metrics);
            return new RaftLockClient(ClientCore.create(settings, platform));
        }

        private void requireComplete() {
            handOff.requireCaching(cacheFor);
            if (endpoints.isEmpty()) {
                throw new IllegalStateException(
                        "a client needs the address of at least one node; call"
                                + " endpoints(\"host:port\")");
            }
        }

        @Override
        public String toString() {
            String nodes = endpoints.stream().map(Address::toString).collect(joining(", "));
            return "RaftLockClient.Builder[%sendpoints %s]"
                    .formatted(clientName.isEmpty() ? "" : clientName + ", ", nodes);
        }
    }
}
