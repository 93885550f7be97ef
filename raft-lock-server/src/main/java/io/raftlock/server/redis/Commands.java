package io.raftlock.server.redis;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Understands the commands of one connection, and keeps what they set for it. */
final class Commands {
    /** The first version with IFEQ in SET and DELEX. Libraries choose their commands by it. */
    private static final String REDIS_VERSION = "8.4.0";

    private static final String INFO =
            String.join(
                    "\r\n",
                    "# Server",
                    "redis_version:" + REDIS_VERSION,
                    "server_name:raft-lock",
                    "redis_mode:standalone",
                    "",
                    "# Persistence",
                    "loading:0",
                    "",
                    "# Replication",
                    "role:master",
                    "connected_slaves:0",
                    "",
                    "# Cluster",
                    "cluster_enabled:0",
                    "");

    private static final String NO_TRANSACTIONS =
            "ERR raft-lock serves locks and is not a cache, and has no MULTI: use a script, or a pipeline without a transaction";

    /** What all connections of the port share. */
    record Shared(Upstreams upstreams, Scripts scripts, RedisMetrics metrics) {}

    private final Shared shared;
    private final long id;
    private final Runnable identified;
    private RedisCaller caller;
    private int version = 2;
    private Reply name = Reply.NIL;
    private boolean isInMulti;
    private boolean hasQuit;
    private boolean hasGone;
    private boolean isIdentified;
    private @Nullable QueuedAcquire acquire;

    /**
     * @param identified run when the leader has accepted the caller
     */
    Commands(Shared shared, long id, String host, Runnable identified) {
        this.shared = shared;
        this.id = id;
        this.identified = identified;
        caller = new RedisCaller(host, null);
    }

    /** Returns the version of RESP for replies. */
    int version() {
        return version;
    }

    boolean hasQuit() {
        return hasQuit;
    }

    /** The client has gone, or sends nothing more: no acquire waits from now on. */
    void abandonWaits() {
        hasGone = true;
        if (acquire != null) {
            acquire.abandon();
        }
    }

    /**
     * Understands the next command. To be called in their order.
     *
     * @throws Refusal if it is invalid or not served
     */
    Task understand(List<String> words) {
        String command = Words.upper(words.get(0));
        if (isInMulti || command.equals("MULTI")) {
            // Clients send a transaction without waiting for the error: none of it may run.
            isInMulti = !command.equals("EXEC") && !command.equals("DISCARD");
            throw new Refusal(
                    NO_TRANSACTIONS
                            + (isInMulti
                                    ? " (all commands are refused until EXEC or DISCARD)"
                                    : ""));
        }
        if (KeyCalls.isCommand(command)) {
            return transact(Plan.ofCommand(words));
        }
        try {
            return other(command, words);
        } catch (UnsupportedScript refused) {
            shared.metrics().scriptRefused(caller, refused);
            throw refused;
        }
    }

    private Task other(String command, List<String> words) {
        return switch (command) {
            case "EVAL" -> transact(shared.scripts().plan(words, false));
            case "EVALSHA" -> transact(shared.scripts().plan(words, true));
            case "SCRIPT" -> Task.done(shared.scripts().manage(words));
            case "RAFTLOCK.TOKEN" -> token(words);
            case "RAFTLOCK.ACQUIRE" -> acquire(new QueuedAcquire(shared.upstreams(), words));
            case "HELLO" -> hello(words);
            case "AUTH" -> auth(words);
            case "PING" -> ping(words);
            case "ECHO" -> {
                Words.requireCount(words, 2, 2);
                yield Task.done(new Reply.Bulk(words.get(1)));
            }
            case "SELECT" -> select(words);
            case "CLIENT" -> Task.done(client(words));
            case "INFO" -> Task.done(new Reply.Bulk(INFO));
            case "QUIT" -> Task.alone(this::quit);
            case "CLUSTER", "SENTINEL", "READONLY", "ASKING" ->
                    throw new Refusal(
                            "ERR raft-lock has no cluster mode and no Sentinel: connect to any one node as to a single Redis server");
            default -> throw Refusal.notALockCommand(words.get(0));
        };
    }

    private Task transact(Plan plan) {
        KeyTransaction transaction = plan.transaction();
        if (transaction.keys().isEmpty()) {
            return Task.done(plan.reply(new KeyResult(0, false, List.of())));
        }
        return new Task(
                transaction.keys(),
                false,
                () ->
                        shared.upstreams()
                                .of(caller)
                                .transact(transaction)
                                .thenApply(
                                        result -> {
                                            accepted();
                                            return plan.reply(result);
                                        }));
    }

    private void accepted() {
        if (!isIdentified) {
            isIdentified = true;
            identified.run();
        }
    }

    private Task token(List<String> words) {
        Words.requireCount(words, 3, 3);
        return transact(
                new Plan(
                        branch -> {
                            int key = branch.key(words.get(1));
                            return branch.hadValue(key, words.get(2))
                                    ? new LuaValues.Token(key)
                                    : false;
                        }));
    }

    private Task acquire(QueuedAcquire next) {
        return Task.alone(
                () -> {
                    acquire = next;
                    if (hasGone) {
                        next.abandon();
                    }
                    return next.run(caller, this::accepted);
                });
    }

    private Task hello(List<String> words) {
        String wanted = words.size() == 1 ? Integer.toString(version) : words.get(1);
        if (!wanted.equals("2") && !wanted.equals("3")) {
            throw new Refusal("NOPROTO unsupported protocol version");
        }
        Login login = null;
        for (int at = 2; at < words.size(); at += 2) {
            String option = Words.upper(words.get(at));
            if (option.equals("AUTH") && at + 2 < words.size()) {
                login = login(words.get(at + 1), words.get(at + 2));
                at++;
            } else if (option.equals("SETNAME") && at + 1 < words.size()) {
                setName(words.get(at + 1));
            } else {
                throw new Refusal(
                        "ERR syntax error: HELLO takes AUTH user secret and SETNAME name");
            }
        }
        Login shown = login;
        return Task.alone(
                () ->
                        (shown == null ? CompletableFuture.completedFuture(Reply.OK) : logIn(shown))
                                .thenApply(accepted -> greet(Integer.parseInt(wanted))));
    }

    private Reply greet(int newVersion) {
        version = newVersion;
        return new Reply.Pairs(
                List.of(
                        new Reply.Bulk("server"), new Reply.Bulk("redis"),
                        new Reply.Bulk("version"), new Reply.Bulk(REDIS_VERSION),
                        new Reply.Bulk("proto"), new Reply.Int(version),
                        new Reply.Bulk("id"), new Reply.Int(id),
                        new Reply.Bulk("mode"), new Reply.Bulk("standalone"),
                        new Reply.Bulk("role"), new Reply.Bulk("master"),
                        new Reply.Bulk("modules"), new Reply.Array(List.of())));
    }

    private Task auth(List<String> words) {
        Words.requireCount(words, 2, 3);
        Login login =
                login(words.size() == 2 ? "default" : words.get(1), words.get(words.size() - 1));
        return Task.alone(() -> logIn(login));
    }

    private static Login login(String user, String secret) {
        if (user.length() + secret.length() > ProtocolLimits.MAX_METADATA_BYTES / 2) {
            throw new Refusal("WRONGPASS the user or the secret is too long: check both");
        }
        return new Login(Words.text(user, "a user"), Words.text(secret, "a secret"));
    }

    private CompletableFuture<Reply> logIn(Login login) {
        RedisCaller next = new RedisCaller(caller.host(), login);
        return shared.upstreams()
                .of(next)
                .authenticate()
                .thenApply(
                        attached -> {
                            caller = next;
                            accepted();
                            return Reply.OK;
                        });
    }

    /** Load balancers check with it, so a node without a leader does not pass. */
    private Task ping(List<String> words) {
        Words.requireCount(words, 1, 2);
        Reply pong = words.size() == 1 ? new Reply.Status("PONG") : new Reply.Bulk(words.get(1));
        return Task.alone(() -> shared.upstreams().awaitLeader().thenApply(known -> pong));
    }

    private static Task select(List<String> words) {
        Words.requireCount(words, 2, 2);
        if (Words.integer(words.get(1)) != 0) {
            throw new Refusal("ERR raft-lock has only database 0: put a prefix into the keys");
        }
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
            case "GETNAME" -> name;
            case "ID" -> new Reply.Int(id);
            case "SETINFO" -> Reply.OK;
            default ->
                    throw new Refusal(
                            "ERR unknown subcommand '%s': CLIENT has SETNAME, GETNAME, SETINFO and ID here"
                                    .formatted(Words.shown(words.get(1))));
        };
    }

    private void setName(String word) {
        name = word.isEmpty() ? Reply.NIL : new Reply.Bulk(Words.of(Words.value(word)));
    }

    private CompletableFuture<Reply> quit() {
        hasQuit = true;
        return CompletableFuture.completedFuture(Reply.OK);
    }
}
