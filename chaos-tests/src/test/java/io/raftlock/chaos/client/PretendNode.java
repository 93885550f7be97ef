package io.raftlock.chaos.client;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A mock node that serves one session at a time, and can give wrong answers. Its I/O thread owns
 * the state.
 */
final class PretendNode implements AutoCloseable {
    private static final long TTL_MILLIS = 1_000;

    private final ScriptedNode node;
    private final Map<Long, Response> answers = new HashMap<>();
    private final Map<Long, Response.Grant> held = new HashMap<>();
    private long session;
    private boolean open;
    private long lastToken;

    /**
     * @param lie turns the correct answer into the one to send
     */
    PretendNode(BiFunction<Request, Response, Response> lie) {
        node = new ScriptedNode(request -> Optional.of(lie.apply(request, honest(request))));
    }

    String address() {
        return node.address();
    }

    @Override
    public void close() {
        node.close();
    }

    private Response honest(Request request) {
        return switch (request.kind()) {
            case HELLO -> new Response.Welcome(1, "n1");
            case OPEN_SESSION -> opened();
            case ATTACH -> open ? new Response.Attached(new SessionId(session)) : expired();
            case CLOSE_SESSION -> closed();
            case KEEP_ALIVE -> open ? keptAlive((Request.KeepAlive) request) : expired();
            case ACQUIRE ->
                    answers.computeIfAbsent(((Request.Acquire) request).number(), this::granted);
            case CANCEL_ACQUIRE -> new Response.Cancelled();
            case RELEASE -> released((Request.Release) request);
            case STATUS,
                    DESCRIBE,
                    MEMBERS,
                    CHANGE_MEMBERSHIP,
                    DESCRIBE_MEMBERSHIP,
                    READ_BACKUP,
                    DESCRIBE_LOCK,
                    ACQUIRE_WITH_OPTIONS,
                    EXTEND_HOLD,
                    DETACH_HOLD,
                    TAKE_UP,
                    RESIZE_SEMAPHORE,
                    COUNT_DOWN,
                    CHANGE_USER,
                    LIST_USERS,
                    RENEW_TOKENS,
                    IN_USE,
                    LIST_LOCKS,
                    LIST_SESSIONS,
                    DESCRIBE_WAITS,
                    INSPECT_LOCK,
                    DESCRIBE_CALLER,
                    FORCE_RELEASE,
                    END_SESSION,
                    TRANSFER_LEADERSHIP,
                    SET_QUOTA,
                    LIST_QUOTAS,
                    DESCRIBE_EXPOSURE,
                    DESCRIBE_CLUSTER,
                    COUNT_DOWN_WITH_LIFETIME,
                    RESIZE_WITH_LIFETIME,
                    DELETE,
                    LIST_STORED,
                    LIST_LOCKS_OF_SESSION,
                    FORCE_DELETE,
                    FORCE_RELEASE_OF_SESSION ->
                    new Response.Refused(ErrorCode.MALFORMED, "not asked for");
        };
    }

    private Response opened() {
        session++;
        open = true;
        answers.clear();
        return new Response.SessionOpened(new SessionId(session), TTL_MILLIS);
    }

    private Response closed() {
        open = false;
        held.clear();
        return new Response.SessionClosed();
    }

    private Response granted(long number) {
        lastToken++;
        Response.Grant grant = new Response.Grant(number, lastToken, 0);
        held.put(number, grant);
        return new Response.Granted(grant, 0);
    }

    private Response released(Request.Release release) {
        held.values().removeIf(grant -> grant.token() == release.token());
        return new Response.Released();
    }

    private Response keptAlive(Request.KeepAlive request) {
        List<Response.Grant> grants = new ArrayList<>();
        List<Long> gone = new ArrayList<>();
        for (long number : request.pending()) {
            if (held.containsKey(number)) {
                grants.add(held.get(number));
            } else {
                gone.add(number);
            }
        }
        return new Response.KeptAlive(0, grants, gone);
    }

    static Response expired() {
        return new Response.Refused(ErrorCode.SESSION_EXPIRED, "");
    }
}
