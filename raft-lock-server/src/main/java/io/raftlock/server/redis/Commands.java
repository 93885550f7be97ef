package io.raftlock.server.redis;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Parses one connection's commands into tasks, and holds the connection's settings. */
final class Commands {
    private static final Set<String> COMMANDS_ENDING_MULTI = Set.of("EXEC", "DISCARD", "QUIT");

    /** The services and settings that all connections of the Redis port share. */
    record Shared(
            RedisNode node,
            Upstreams upstreams,
            Scripts scripts,
            RedisMetrics metrics,
            Sentinel.Service service,
            LockChannels channels,
            int databases) {}

    /** Receives notifications of changes in a connection's state. */
    interface Events {
        /** Called when the leader first accepts this connection's caller. */
        void onAuthenticated();

        /** Called when the connection first sends a transaction to the leader. */
        void onUsedKeys();

        /** Called when the client asks for the master, as one that polls the Sentinels does. */
        void onPolledSentinels();

        /** Whether this node is stopping, so that the client will soon switch to another. */
        boolean isStopping();

        /** Called when the connection subscribes to a channel. */
        void onSubscribed();

        /** Called with a message from the channel of a lock. */
        void onWakeUp(Reply message);
    }

    private final Shared shared;
    private final long id;
    private final Events events;
    private final Multi multi;
    private final Sentinel sentinel;
    private final LockSubscriber locks;
    private RedisCaller caller;
    private int respVersion = 2;
    private Reply clientName = Reply.NIL;
    private KeyNames names = KeyNames.DEFAULT;
    private boolean hasQuit;
    private boolean isInputClosed;
    private boolean isAuthenticated;
    private boolean hasUsedKeys;
    private boolean changesPlainKeys;
    private @Nullable QueuedAcquire latestAcquire;

    Commands(Shared shared, long id, String host, Events events) {
        this.shared = shared;
        this.id = id;
        this.events = events;
        multi = new Multi(shared.scripts());
        sentinel = new Sentinel(shared.service(), events::onPolledSentinels);
        locks = new LockSubscriber(shared.channels(), shared.upstreams(), events);
        caller = new RedisCaller(host, null);
    }

    /** Returns the version of RESP for replies. */
    int version() {
        return respVersion;
    }

    String host() {
        return caller.host();
    }

    /** Returns how many commands of this host and user have started, but wait to be sent. */
    int unsentCalls() {
        return shared.upstreams().unsentCalls(caller);
    }

    /** Returns a {@code +switch-master} message for this connection, or null if none is due. */
    @Nullable Reply switchMessage(HostPort master) {
        return sentinel.switchMessage(master);
    }

    /**
     * Records that a command was refused before it was parsed, which aborts an open transaction.
     */
    void recordUnparsedCommand() {
        multi.recordUnparsedCommand();
    }

    /** Whether the last change on this connection was not to a counted lock like Redisson's. */
    boolean changesPlainKeys() {
        return changesPlainKeys;
    }

    boolean hasQuit() {
        return hasQuit;
    }

    /**
     * Stops any {@code RAFTLOCK.ACQUIRE} that is waiting for its lock, and prevents later ones from
     * waiting. Also ends the subscriptions to locks. Called when the connection will receive no
     * more commands.
     */
    void abandonWaits() {
        isInputClosed = true;
        locks.close();
        if (latestAcquire != null) {
            latestAcquire.abandon();
        }
    }

    /**
     * Returns the parser's task. Scripts are evaluated on this node, so a command with one is not
     * even parsed until the leader has accepted the caller, unless callers need no credentials.
     */
    Task onceAuthenticated(String command, Supplier<Task> parser) {
        if (isAuthenticated
                || !(Scripts.isEvalCommand(Words.upper(command))
                        || command.equalsIgnoreCase("SCRIPT"))
                || shared.node().allowsAnonymous()) {
            return parser.get();
        }
        return Task.exclusive(
                        () ->
                                shared.upstreams()
                                        .of(caller)
                                        .authenticate()
                                        .thenCompose(
                                                accepted -> {
                                                    markAuthenticated();
                                                    return parser.get().work().get();
                                                }))
                .withRefusalReply(
                        refusal -> {
                            recordUnparsedCommand();
                            return refusal.reply();
                        });
    }

    /**
     * Parses the next command. Must be called in arrival order.
     *
     * @param nextCommand the name of the command after it, or empty if none has arrived
     * @throws Refusal if the command is invalid or unsupported
     */
    Task parse(List<String> words, String nextCommand, long arrivalNanos) {
        String command = Words.upper(words.get(0));
        if (multi.isOpen() && !COMMANDS_ENDING_MULTI.contains(command)) {
            if (command.equals("SELECT")
                    && !words.subList(1, words.size())
                            .equals(List.of(Integer.toString(names.database())))) {
                // A transaction cannot change the database, so EXEC will refuse this.
                names = KeyNames.NO_DATABASE;
            }
            return Task.done(multi.queue(command, words));
        }
        return KeyCalls.isCommand(command)
                ? transact(Plan.ofCommand(names, words), arrivalNanos)
                : parseOtherCommand(command, words, nextCommand, arrivalNanos);
    }

    private Task parseOtherCommand(
            String command, List<String> words, String nextCommand, long arrivalNanos) {
        return switch (command) {
            case "EVAL", "EVALSHA" ->
                    eval(command, shared.scripts().evaluator(words), arrivalNanos);
            case "WATCH" -> watch(multi.beginWatch(words, names));
            case "UNWATCH" -> runAndReplyOk(multi::reset);
            case "MULTI" -> runAndReplyOk(multi::begin);
            case "EXEC" -> exec(arrivalNanos);
            case "DISCARD" -> {
                if (!multi.isOpen()) {
                    throw new Refusal("ERR DISCARD without MULTI");
                }
                yield runAndReplyOk(multi::reset);
            }
            case "SENTINEL" -> sentinel.command(words);
            case "SUBSCRIBE", "PSUBSCRIBE" -> subscribe(words);
            case "UNSUBSCRIBE" ->
                    locks.isSubscribed()
                            ? Task.done(locks.unsubscribe(words))
                            : sentinel.unsubscribe(words);
            case "PUNSUBSCRIBE" -> sentinel.unsubscribe(words);
            case "SCRIPT" -> Task.done(shared.scripts().handleScriptCommand(words));
            case "RAFTLOCK.ACQUIRE" -> acquire(new QueuedAcquire(shared.upstreams(), names, words));
            case "HELLO" -> hello(words);
            case "AUTH" -> auth(words);
            case "PING" -> ping(words);
            case "ECHO" -> {
                Words.requireCount(words, 2, 2);
                yield Task.done(new Reply.Bulk(words.get(1)));
            }
            case "SELECT" -> select(words);
            case "CLIENT" -> Task.done(client(words));
            case "INFO" -> Task.done(new Reply.Bulk(ServerInfo.INFO));
            case "ROLE" -> Task.done(ServerInfo.ROLE);
            case "QUIT" -> Task.exclusive(this::quit);
            case "WAIT", "WAITAOF" -> Task.done(ReplicaWait.reply(command, words, nextCommand));
            case "CLUSTER", "READONLY", "ASKING" ->
                    throw new Refusal(
                            "ERR raft-lock has no cluster mode: use the nodes as Sentinels, or one of them as a single Redis server");
            default -> {
                shared.metrics().recordUnsupportedCommand(host(), command);
                throw KeyCalls.isAllowedInScripts(command)
                        ? KeyCalls.onlyInScripts(command)
                        : Refusal.notALockCommand(words.get(0));
            }
        };
    }

    private static Task runAndReplyOk(Runnable change) {
        change.run();
        return Task.done(Reply.OK);
    }

    private Task watch(List<LockName> keys) {
        return Task.exclusive(
                () ->
                        shared.upstreams()
                                .of(caller)
                                .readVersions(keys)
                                .thenApply(
                                        versions -> {
                                            markAuthenticated();
                                            multi.completeWatch(keys, versions);
                                            return Reply.OK;
                                        }));
    }

    private Task eval(String command, Scripts.Invocation script, long arrivalNanos) {
        Renewal renewal = Renewal.of(names, script);
        if (renewal != null) {
            return renewal.toTask(part -> send(part, arrivalNanos));
        }
        Plan plan = new Plan(names, script);
        // Redisson drops its calls in flight when it switches, and then resends them.
        Task task =
                events.isStopping() && CountedCall.changesCount(plan.transaction())
                        ? Task.failed(Upstreams.stoppingRefusal())
                        : transact(plan, arrivalNanos);
        return command.equals("EVAL")
                ? task.withRefusalReply(refusal -> CountedCall.replyToEval(refusal, plan))
                : task;
    }

    private Task exec(long arrivalNanos) {
        Function<Refusal, Reply> refusalReply = multi.refusalReply();
        try {
            return transact(multi.exec(names), arrivalNanos).withRefusalReply(refusalReply);
        } catch (Refusal refusal) {
            return Task.failed(refusal).withRefusalReply(refusalReply);
        }
    }

    private Task transact(Plan plan, long arrivalNanos) {
        KeyTransaction transaction = plan.transaction();
        if (transaction.keys().isEmpty()) {
            return Task.done(plan.reply(new KeyResult(0, false, List.of())));
        }
        return new Task(
                transaction.keys(),
                /* isExclusive= */ false,
                () -> send(plan, arrivalNanos),
                Refusal::reply,
                plan.bytes());
    }

    private CompletableFuture<Reply> send(Plan plan, long arrivalNanos) {
        if (!hasUsedKeys) {
            hasUsedKeys = true;
            events.onUsedKeys();
        }
        KeyTransaction transaction = plan.transaction();
        if (!transaction.steps().isEmpty()) {
            changesPlainKeys = !transaction.usesCounts();
        }
        CompletableFuture<KeyResult> result =
                CountedCall.changesCount(transaction)
                        ? new CountedCall(shared.upstreams(), arrivalNanos, () -> isInputClosed)
                                .transact(caller, transaction)
                        : shared.upstreams().of(caller).transact(transaction);
        return result.thenApply(
                done -> {
                    markAuthenticated();
                    return plan.reply(done);
                });
    }

    private Task subscribe(List<String> words) {
        if (!sentinel.isSubscribed() && LockSubscriber.isSubscriptionToLocks(words)) {
            return Task.exclusive(() -> locks.subscribe(words, caller, names));
        }
        if (locks.isSubscribed()) {
            throw Refusal.byPolicy(
                    "this connection waits for locks: use another one for other channels");
        }
        return sentinel.subscribe(words, events::onSubscribed);
    }

    private void markAuthenticated() {
        if (!isAuthenticated) {
            isAuthenticated = true;
            events.onAuthenticated();
        }
    }

    private Task acquire(QueuedAcquire acquire) {
        return Task.exclusive(
                () -> {
                    latestAcquire = acquire;
                    if (isInputClosed) {
                        acquire.abandon();
                    }
                    return acquire.run(caller, this::markAuthenticated);
                });
    }

    private Task hello(List<String> words) {
        String requestedVersion = words.size() == 1 ? Integer.toString(respVersion) : words.get(1);
        if (!requestedVersion.equals("2") && !requestedVersion.equals("3")) {
            throw new Refusal("NOPROTO unsupported protocol version");
        }
        Login login = null;
        for (int index = 2; index < words.size(); index += 2) {
            String option = Words.upper(words.get(index));
            if (option.equals("AUTH") && index + 2 < words.size()) {
                login = parseLogin(words.get(index + 1), words.get(index + 2));
                index++;
            } else if (option.equals("SETNAME") && index + 1 < words.size()) {
                setName(words.get(index + 1));
            } else {
                throw new Refusal(
                        "ERR syntax error: HELLO takes AUTH user secret and SETNAME name");
            }
        }
        Login credentials = login;
        return Task.exclusive(
                () ->
                        (credentials == null
                                        ? CompletableFuture.completedFuture(Reply.OK)
                                        : logIn(credentials))
                                .thenApply(_ -> completeHello(Integer.parseInt(requestedVersion))));
    }

    private Reply completeHello(int newVersion) {
        respVersion = newVersion;
        return ServerInfo.hello(respVersion, id);
    }

    private Task auth(List<String> words) {
        Words.requireCount(words, 2, 3);
        Login login = parseLogin(words.size() == 2 ? "default" : words.get(1), words.getLast());
        return Task.exclusive(() -> logIn(login));
    }

    private static Login parseLogin(String user, String secret) {
        if (user.length() + secret.length() > ProtocolLimits.MAX_METADATA_BYTES / 2) {
            throw new Refusal("WRONGPASS the user or the secret is too long: check both");
        }
        return new Login(Words.decodeUtf8(user, "a user"), Words.decodeUtf8(secret, "a secret"));
    }

    private CompletableFuture<Reply> logIn(Login login) {
        RedisCaller newCaller = new RedisCaller(caller.host(), login);
        return shared.upstreams()
                .of(newCaller)
                .authenticate()
                .thenApply(
                        _ -> {
                            caller = newCaller;
                            markAuthenticated();
                            return Reply.OK;
                        });
    }

    /**
     * Handles PING. Load balancers use it as a health check, so it fails on a node without a
     * leader.
     */
    private Task ping(List<String> words) {
        Words.requireCount(words, 1, 2);
        boolean isSubscribed = sentinel.isSubscribed() || locks.isSubscribed();
        if (isSubscribed && respVersion == 2) {
            Reply text = new Reply.Bulk(words.size() == 1 ? "" : words.get(1));
            return Task.done(new Reply.Array(List.of(new Reply.Bulk("pong"), text)));
        }
        Reply pong = words.size() == 1 ? new Reply.Status("PONG") : new Reply.Bulk(words.get(1));
        return Task.exclusive(
                () ->
                        shared.upstreams()
                                .awaitLeader()
                                .thenApply(
                                        leadership -> {
                                            // A subscriber would drop its connection, and may not
                                            // subscribe again.
                                            if (leadership.isCutOff() && !isSubscribed) {
                                                throw Refusal.cutOff(leadership);
                                            }
                                            return pong;
                                        }));
    }

    private Task select(List<String> words) {
        names = KeyNames.NO_DATABASE;
        Words.requireCount(words, 2, 2);
        long database = Words.integer(words.get(1));
        if (database < 0 || database >= shared.databases()) {
            throw Refusal.byPolicy(
                    "there is no database %s: use %s, or raise redis.databases (at most 16) on all nodes"
                            .formatted(
                                    database,
                                    shared.databases() == 1
                                            ? "0"
                                            : "0 to " + (shared.databases() - 1)));
        }
        names = new KeyNames((int) database);
        return Task.done(Reply.OK);
    }

    private Reply client(List<String> words) {
        Words.requireCount(words, 2, Integer.MAX_VALUE);
        return switch (Words.upper(words.get(1))) {
            case "SETNAME" -> {
                Words.requireCount(words, 3, 3);
                setName(words.get(2));
                yield Reply.OK;
            }
            case "GETNAME" -> clientName;
            case "ID" -> new Reply.Int(id);
            case "SETINFO" -> Reply.OK;
            default ->
                    throw new Refusal(
                            "ERR unknown subcommand '%s': CLIENT has SETNAME, GETNAME, SETINFO and ID here"
                                    .formatted(Words.excerpt(words.get(1))));
        };
    }

    private void setName(String word) {
        // The round trip through toValue only enforces the length limit.
        clientName =
                word.isEmpty() ? Reply.NIL : new Reply.Bulk(Words.fromBytes(Words.toValue(word)));
    }

    private CompletableFuture<Reply> quit() {
        hasQuit = true;
        return CompletableFuture.completedFuture(Reply.OK);
    }
}
