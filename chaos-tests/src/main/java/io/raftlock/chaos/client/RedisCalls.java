package io.raftlock.chaos.client;

import io.raftlock.chaos.client.RespConnection.Reply;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Event.Returned;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Sends an actor's commands to the Redis port of any node, and reports each as a call. It never
 * sends a command twice. Owned by the actor.
 */
final class RedisCalls {

    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final String OTHER_HOLDER = "raft-lock:held-by-another-client";

    private final Actor actor;
    private final Nodes nodes;
    private @Nullable RespConnection connection;

    /**
     * What became of a command.
     *
     * @param number the token or the value in the reply, or 0
     * @param atNanos when it returned, on the clock of the history
     */
    record Answer(long call, Result result, long number, long atNanos) {
        boolean isOk() {
            return result == Result.OK;
        }
    }

    RedisCalls(Actor actor, Nodes nodes) {
        this.actor = actor;
        this.nodes = nodes;
    }

    /** Connects to a random node if there is no connection. Returns whether there is one now. */
    boolean connect() {
        if (connection == null) {
            try {
                connection = nodes.connectToRedisPort(nodes.any(actor.random()));
            } catch (IOException unreachable) {
                actor.gate().rest(RECONNECT_NANOS);
            }
        }
        return connection != null;
    }

    void disconnect() {
        if (connection != null) {
            connection.close();
        }
        connection = null;
    }

    /**
     * Sends a command and reports it.
     *
     * @param value that the command compares, or 0
     * @param command makes the words from the id of the call
     */
    Answer call(Action action, String key, long value, LongFunction<List<String>> command) {
        boolean _ = connect();
        long call = actor.calls().invoked(actor.number(), action, key, value);
        return send(call, command.apply(call), reply -> answer(call, action, reply));
    }

    /**
     * Sends a command that changes only the state of the connection, and does not report it.
     * Returns whether it was accepted. If not, that state is dropped with the connection.
     */
    boolean prepare(String... words) {
        boolean isAccepted;
        try {
            isAccepted =
                    connection != null && connection.call(List.of(words)) instanceof Reply.Text;
        } catch (IOException closed) {
            isAccepted = false;
        }
        if (!isAccepted) {
            disconnect();
        }
        return isAccepted;
    }

    /** Sends EXEC for a prepared transaction of one command, and reports it as that command. */
    Answer exec(Action action, String key, long value) {
        long call = actor.calls().invoked(actor.number(), action, key, value);
        return send(
                call,
                List.of("EXEC"),
                reply -> {
                    if (reply instanceof Reply.Nil) {
                        // This says nothing about the value: a late extension is a change too.
                        return returned(call, Result.FAIL, 0, "the watched key has changed");
                    }
                    return answer(
                            call,
                            action,
                            reply instanceof Reply.Array all ? all.elements().get(0) : reply);
                });
    }

    private Answer send(long call, List<String> words, Function<Reply, Answer> report) {
        if (connection == null) {
            return returned(call, Result.FAIL, 0, "no connection");
        }
        try {
            return report.apply(connection.call(words));
        } catch (IOException unknown) {
            disconnect();
            return returned(call, Result.INFO, 0, unknown.getClass().getSimpleName());
        }
    }

    private Answer answer(long call, Action action, Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            if (failure.isTemporary()) {
                disconnect();
            }
            return returned(call, Result.FAIL, 0, failure.message());
        }
        if (action == Action.GET_KEY) {
            return returned(call, Result.OK, valueIn(reply), "");
        }
        if (reply instanceof Reply.Nil || reply.equals(new Reply.Int(0))) {
            return returned(call, Result.FAIL, 0, Returned.DECLINED);
        }
        return returned(call, Result.OK, tokenIn(action, reply), "");
    }

    private static long valueIn(Reply reply) {
        if (reply instanceof Reply.Nil) {
            return 0;
        }
        String text = ((Reply.Text) reply).text();
        return text.equals(OTHER_HOLDER)
                ? Returned.OTHER_HOLDER
                : Long.parseLong(text.substring(text.indexOf(':') + 1));
    }

    private static long tokenIn(Action action, Reply reply) {
        if (action == Action.ACQUIRE_KEY) {
            return ((Reply.Int) ((Reply.Array) reply).elements().get(0)).value();
        }
        if (action == Action.GET_TOKEN) {
            return ((Reply.Int) reply).value();
        }
        if (!reply.equals(new Reply.Text("OK")) && !reply.equals(new Reply.Int(1))) {
            throw new IllegalStateException("%s got the reply %s".formatted(action, reply));
        }
        return 0;
    }

    private Answer returned(long call, Result result, long number, String detail) {
        long atNanos = actor.calls().returned(call, result, number, detail);
        return new Answer(call, result, number, atNanos);
    }
}
