package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The open sessions, in the order in which the log opened them. */
final class Sessions {
    static final int MAX_SESSIONS = 1_000_000;

    private final LinkedHashMap<SessionId, Session> byId = new LinkedHashMap<>();
    private final LinkedHashMap<SessionSecret, Session> bySecret = new LinkedHashMap<>();
    private final TreeMap<Long, Set<Session>> byUser = new TreeMap<>();
    private final TreeMap<String, Set<Session>> byRedisUser = new TreeMap<>();
    private final BlockedOwners blockedOwners = new BlockedOwners();
    private final ClientUsage clients;
    private final Footprint footprint;

    /** Used for paged listings. Commands use the faster hash lookup. */
    private final TreeMap<SessionId, Session> sortedById = new TreeMap<>();

    /** Only tells the leader where to discard answers, so nodes need not agree on it. */
    private final Set<Session> withOldAnswers = new LinkedHashSet<>();

    private final TreeSet<Session> endings = new TreeSet<>(Comparator.comparing(Session::id));

    /** The ending sessions that have a deadline. */
    private final TreeSet<Session> byEndMillis =
            new TreeSet<>(Comparator.comparingLong(Session::endMillis).thenComparing(Session::id));

    private int checkpointCount;

    Sessions(ClientUsage clients, Footprint footprint) {
        this.clients = clients;
        this.footprint = footprint;
    }

    BlockedOwners blockedOwners() {
        return blockedOwners;
    }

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
        Session session = byId.get(id);
        if (session == null) {
            throw new IllegalStateException("invariant broken: the session is not open");
        }
        return session;
    }

    /**
     * Returns the client that opened the session, or an unnamed client if the session is not open.
     */
    ClientMetadata client(SessionId id) {
        Session session = byId.get(id);
        return session == null ? new ClientMetadata("", "", 0) : session.metadata();
    }

    Usage usageOf(String client) {
        return clients.of(client);
    }

    /**
     * Counts a session of this client that is about to be added, and returns the client's quota
     * usage.
     */
    Usage countNewSession(String client) {
        return clients.add(client, Quota.Resource.SESSIONS, 1);
    }

    /** Returns the sessions that were opened after the session with the given id, in order. */
    Iterable<Session> after(SessionId id) {
        return sortedById.tailMap(id, false).values();
    }

    void add(Session session) {
        sortedById.put(session.id(), session);
        if (session.isRedisSession()) {
            byRedisUser
                    .computeIfAbsent(session.usage().name(), any -> new LinkedHashSet<>())
                    .add(session);
        }
        byUser.computeIfAbsent(session.user(), any -> new LinkedHashSet<>()).add(session);
        footprint.addToSessions(Footprint.ofSession(session.metadata()));
        session.requests().chargeTo(footprint);
        noteAnswersOf(session);
        session.recalls().chargeTo(footprint);
        checkpointCount += session.hasCheckpoint() ? 1 : 0;
        indexEnding(session);
        Invariant.check(byId.put(session.id(), session) == null, "a session id must be unique");
        Invariant.check(bySecret.put(session.secret(), session) == null, "a secret must be unique");
    }

    void remove(Session session) {
        checkpointCount -= session.hasCheckpoint() ? 1 : 0;
        unindexEnding(session);
        byId.remove(session.id());
        bySecret.remove(session.secret());
        sortedById.remove(session.id());
        byRedisUser.computeIfPresent(
                session.usage().name(),
                (user, userSessions) ->
                        userSessions.remove(session) && userSessions.isEmpty()
                                ? null
                                : userSessions);
        byUser.computeIfPresent(
                session.user(),
                (user, userSessions) ->
                        userSessions.remove(session) && userSessions.isEmpty()
                                ? null
                                : userSessions);
        footprint.addToSessions(-Footprint.ofSession(session.metadata()));
        withOldAnswers.remove(session);
        session.requests().clear();
        session.recalls().clear();
        clients.add(session.usage().name(), Quota.Resource.SESSIONS, -1);
    }

    /** Must be called after answers were added to the session. */
    void noteAnswersOf(Session session) {
        if (session.requests().hasOldAnswers()) {
            withOldAnswers.add(session);
        }
    }

    Collection<Session> withOldAnswers() {
        return withOldAnswers;
    }

    Outcome discardAnswers(Command.DiscardAnswers discard) {
        Session session = find(discard.session());
        if (session == null) {
            return new Outcome.Overtaken();
        }
        withOldAnswers.remove(session);
        session.requests().discardOld(session::hasClaimWithId);
        return new Outcome.Done();
    }

    /** Returns a copy of the user's sessions, oldest first. */
    List<Session> ofUser(long user) {
        return List.copyOf(byUser.getOrDefault(user, Set.of()));
    }

    /**
     * Returns the sessions that the nodes' Redis gateways have opened for this client, oldest
     * first.
     */
    Collection<Session> ofRedisUser(String client) {
        return byRedisUser.getOrDefault(client, Set.of());
    }

    int redisSessionCount() {
        return byRedisUser.values().stream().mapToInt(Set::size).sum();
    }

    Collection<Session> all() {
        return byId.values();
    }

    boolean hasCheckpoints() {
        return checkpointCount > 0;
    }

    /** Records a TTL checkpoint: the cluster time at which a silent session's TTL ends. */
    void checkpoint(Session session, long deadlineMillis) {
        checkpointCount++;
        session.checkpoint(deadlineMillis);
    }

    /** Records a command from the session, and discards the session's TTL checkpoint, if any. */
    void touch(Session session, LogPosition position) {
        checkpointCount -= session.hasCheckpoint() ? 1 : 0;
        session.touch(position);
    }

    void setEnding(Session session, Ending ending) {
        unindexEnding(session);
        session.setEnding(ending);
        indexEnding(session);
    }

    private void indexEnding(Session session) {
        if (session.isEnding()) {
            endings.add(session);
        }
        if (session.endMillis() != 0) {
            byEndMillis.add(session);
        }
    }

    private void unindexEnding(Session session) {
        endings.remove(session);
        byEndMillis.remove(session);
    }

    boolean hasEndings() {
        return !endings.isEmpty();
    }

    /** Returns the ending sessions, oldest first. */
    Stream<Session> endings() {
        return endings.stream();
    }

    boolean hasOverdueEnding(long clockMillis) {
        return !byEndMillis.isEmpty() && byEndMillis.first().endMillis() <= clockMillis;
    }

    /** Returns the ending sessions whose deadline has passed, earliest first. */
    Stream<Session> overdueEndings(long clockMillis) {
        return byEndMillis.stream().takeWhile(session -> session.endMillis() <= clockMillis);
    }

    List<SessionRecord> snapshot() {
        return byId.values().stream().map(Session::toRecord).toList();
    }
}
