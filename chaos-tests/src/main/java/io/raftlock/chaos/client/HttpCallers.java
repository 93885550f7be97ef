package io.raftlock.chaos.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.chaos.client.HttpApi.Reply;
import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Result;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Locks the names of {@link FencedMutex} over HTTP, by the rules in the manual: with single tries,
 * timed waits, and untimed waits that keep their place. Each actor has its own session.
 */
final class HttpCallers implements Workload {
    private static final List<Action> ACQUIRES =
            List.of(Action.TRY_LOCK, Action.TIMED_LOCK, Action.LOCK);
    private static final int MAX_WAIT_MILLIS = 100;
    private static final int CANCEL_ONE_IN = 20;
    private static final int KEEP_ALIVES_PER_TTL = 4;

    /** How much of the TTL a holder relies on, as clocks may drift. */
    private static final int TRUSTED_PERCENT = 98;

    private final Actor actor;
    private final HttpApi api;

    /** The key of the open session, or empty. */
    private String session = "";

    private long lastRequestId;

    HttpCallers(Actor actor, Nodes nodes) {
        this.actor = actor;
        api = new HttpApi(actor, nodes);
    }

    @Override
    public void cycle() {
        actor.awaitTurn();
        if (!session.isEmpty() || openSession()) {
            acquire().ifPresent(holding -> FencedMutex.use(actor, holding));
        }
    }

    private boolean openSession() {
        ObjectNode request =
                Lines.JSON
                        .createObjectNode()
                        .put("client", actor.calls().client())
                        .put("ttlMillis", actor.spec().ttlMillis())
                        .put("secret", UUID.randomUUID().toString().replace("-", ""));
        try {
            Reply reply = api.call("open-session", request);
            if (!reply.isOk()) {
                throw reply.unexpected();
            }
            session = reply.body().path("session").asText();
            lastRequestId = 0;
            return true;
        } catch (UnsettledException noResponse) {
            return false;
        }
    }

    @Override
    public void releaseAll() {
        try {
            if (!session.isEmpty()) {
                api.call("close-session", request());
            }
        } catch (UnsettledException noResponse) {
            // The session expires instead.
        }
        session = "";
    }

    private Optional<Holding> acquire() {
        String lock = actor.randomLock();
        Action action = ACQUIRES.get(actor.random().nextInt(ACQUIRES.size()));
        long call = actor.calls().invoked(actor.number(), action, lock, 0);
        ObjectNode request =
                numberedRequest()
                        .put("name", lock)
                        .put("metadata", Long.toString(call))
                        .put("keepPlace", action == Action.LOCK)
                        .put(
                                "waitMillis",
                                action == Action.TRY_LOCK
                                        ? 0
                                        : actor.randomTimeout(MAX_WAIT_MILLIS).toMillis());
        try {
            if (actor.random().nextInt(CANCEL_ONE_IN) == 0) {
                api.sendAndHangUp("acquire", request);
                actor.calls().returned(call, cancel(lock, lastRequestId));
                return Optional.empty();
            }
            Reply reply = awaitOutcome(request);
            if (reply.isOk()) {
                long token = Long.parseLong(reply.body().path("token").asText());
                long at = actor.calls().returned(call, Result.OK, token, "");
                Hold hold = new Hold(reply.body().path("hold").asText());
                return Optional.of(new Holding(actor, call, lock, token, at, hold));
            }
            actor.calls().returned(call, refusal(reply));
        } catch (UnsettledException noResponse) {
            actor.calls().returned(call, giveUp());
        }
        return Optional.empty();
    }

    private Reply awaitOutcome(JsonNode acquire) throws UnsettledException {
        do {
            Reply reply = api.call("acquire", acquire);
            if (!reply.code().equals("STILL_WAITING")) {
                return reply;
            }
        } while (!actor.gate().isStopped());
        throw new UnsettledException("acquire");
    }

    private CallOutcome cancel(String lock, long acquireId) throws UnsettledException {
        Reply reply =
                api.call("cancel", numberedRequest().put("acquireId", acquireId).put("name", lock));
        return reply.isOk() ? CallOutcome.fail("cancelled") : refusal(reply);
    }

    private CallOutcome refusal(Reply reply) {
        return switch (reply.code()) {
            case "NOT_AVAILABLE", "LIMIT_REACHED" -> CallOutcome.fail(reply.code());
            case "NOT_HOLDER" -> CallOutcome.info("lost: NOT_HOLDER");
            case "SESSION_EXPIRED" -> {
                session = "";
                yield CallOutcome.info("lost: SESSION_EXPIRED");
            }
            default -> throw reply.unexpected();
        };
    }

    /** Ends the session, which may hold a lock that the actor does not know of. */
    private CallOutcome giveUp() {
        releaseAll();
        return CallOutcome.info("unsettled");
    }

    private ObjectNode request() {
        return Lines.JSON.createObjectNode().put("session", session);
    }

    private ObjectNode numberedRequest() {
        return request().put("requestId", ++lastRequestId);
    }

    /** A hold that counts as held for one TTL after a successful keep-alive was sent. */
    private final class Hold implements LockHandle {
        private final long ttlNanos = TimeUnit.MILLISECONDS.toNanos(actor.spec().ttlMillis());
        private final String key;
        private long confirmedNanos = System.nanoTime() - ttlNanos;

        Hold(String key) {
            this.key = key;
        }

        @Override
        public boolean isHeld() {
            boolean isDue = System.nanoTime() - confirmedNanos >= ttlNanos / KEEP_ALIVES_PER_TTL;
            return (!isDue || keepAlive())
                    && System.nanoTime() - confirmedNanos < ttlNanos * TRUSTED_PERCENT / 100;
        }

        private boolean keepAlive() {
            ObjectNode request = request();
            request.putArray("holds").add(key);
            try {
                Reply reply = api.call("keep-alive", request);
                if (!reply.isOk() && !reply.code().equals("SESSION_EXPIRED")) {
                    throw reply.unexpected();
                }
                JsonNode held = reply.body().path("held").path(0);
                if (held.isMissingNode() || held.path("recalled").asBoolean()) {
                    return false;
                }
                confirmedNanos = reply.sentNanos();
                return true;
            } catch (UnsettledException noResponse) {
                return false;
            }
        }

        @Override
        public CallOutcome release() {
            try {
                Reply reply = api.call("release", numberedRequest().put("hold", key));
                return reply.isOk() ? CallOutcome.DONE : refusal(reply);
            } catch (UnsettledException noResponse) {
                return giveUp();
            }
        }
    }
}
