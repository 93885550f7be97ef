package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;

/** The open sessions, in the order in which the log opened them. */
final class Sessions {
    static final int MAX_SESSIONS = 1_000_000;

    private final LinkedHashMap<SessionId, Session> byId = new LinkedHashMap<>();
    private final LinkedHashMap<SessionSecret, Session> bySecret = new LinkedHashMap<>();
    private final LinkedHashMap<String, Usage> byClient = new LinkedHashMap<>();

    /** For lists in pages. Commands find their sessions faster by hash. */
    private final TreeMap<SessionId, Session> sorted = new TreeMap<>();

    private int checkpoints;

    boolean isFull() {
        return byId.size() == MAX_SESSIONS;
    }

    int size() {
        return byId.size();
    }

    @Nullable Session find(SessionId id) {
        return byId.get(id);
    }

    @Nullable Session find(SessionSecret secret) {
        return bySecret.get(secret);
    }

    Session get(SessionId id) {
        Session found = byId.get(id);
        if (found == null) {
            throw new IllegalStateException("invariant broken: a claim's session is open");
        }
        return found;
    }

    /** Returns the client that opened the session; one without a name if it is not open. */
    ClientMetadata client(SessionId id) {
        Session session = byId.get(id);
        return session == null ? new ClientMetadata("", "", 0) : session.metadata();
    }

    /** Returns what a client uses, or null if it has no session. */
    @Nullable Usage usageOf(String client) {
        return byClient.get(client);
    }

    /** Returns the counts for a session of this client that is about to be added. */
    Usage join(String client) {
        return byClient.computeIfAbsent(client, Usage::new);
    }

    /** Returns the sessions that were opened after this one, in order. */
    Iterable<Session> after(SessionId id) {
        return sorted.tailMap(id, false).values();
    }

    void add(Session session) {
        sorted.put(session.id(), session);
        session.usage().addSessions(1);
        checkpoints += session.hasCheckpoint() ? 1 : 0;
        Invariant.check(byId.put(session.id(), session) == null, "a session id is used once");
        Invariant.check(bySecret.put(session.secret(), session) == null, "a secret is used once");
    }

    void remove(Session session) {
        checkpoints -= session.hasCheckpoint() ? 1 : 0;
        byId.remove(session.id());
        bySecret.remove(session.secret());
        sorted.remove(session.id());
        Usage usage = session.usage();
        usage.addSessions(-1);
        if (usage.of(Quota.Resource.SESSIONS) == 0) {
            byClient.remove(usage.name());
        }
    }

    /** Returns the sessions whose user is gone. Looks at all of them. */
    List<Session> withoutUser(Access access) {
        return byId.values().stream()
                .filter(session -> access.find(session.user()) == null)
                .toList();
    }

    Collection<Session> all() {
        return byId.values();
    }

    boolean haveCheckpoints() {
        return checkpoints > 0;
    }

    void checkpoint(Session session, long deadlineMillis) {
        checkpoints++;
        session.checkpoint(deadlineMillis);
    }

    /** See {@link Session#touch}. */
    void touch(Session session, LogPosition at) {
        checkpoints -= session.hasCheckpoint() ? 1 : 0;
        session.touch(at);
    }

    List<SessionRecord> snapshot() {
        return byId.values().stream().map(Session::toRecord).toList();
    }
}
