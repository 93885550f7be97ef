package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;

/** An open session of a client. Whatever it holds or waits for ends with it. */
final class Session {
    private static final int MAX_CLAIMS_LOOKED_AT = 100;

    private final SessionId id;
    private final SessionSecret secret;
    private final long ttlMillis;
    private final ClientMetadata metadata;
    private final long user;
    private final AnsweredRequests requests;
    private final SessionRecalls recalls = new SessionRecalls();

    /** Shared by all sessions of its client. */
    private final Usage usage;

    private int waits;
    private long lastCommand;

    /** When the TTL ends on the cluster clock, by its checkpoint; 0 without one. */
    private long deadlineMillis;

    /** What the session holds and waits for, by the number of the acquire. */
    private final TreeMap<Long, Claim> claims = new TreeMap<>();

    Session(SessionId id, LogPosition at, Command.OpenSession open, Usage usage) {
        this.usage = usage;
        this.id = id;
        secret = open.secret();
        ttlMillis = open.ttlMillis();
        metadata = open.metadata();
        user = open.user();
        requests = new AnsweredRequests();
        lastCommand = at.value();
    }

    Session(SessionRecord saved, Usage usage) {
        this.usage = usage;
        saved.recalls().forEach(recalls::put);
        id = saved.id();
        secret = saved.secret();
        ttlMillis = saved.ttlMillis();
        metadata = saved.metadata();
        user = saved.user();
        requests = new AnsweredRequests(saved);
        lastCommand = saved.lastCommand();
        deadlineMillis = saved.deadlineMillis();
    }

    SessionId id() {
        return id;
    }

    ClientMetadata metadata() {
        return metadata;
    }

    /** Returns the id of the user that opened it. */
    long user() {
        return user;
    }

    SessionSecret secret() {
        return secret;
    }

    long ttlMillis() {
        return ttlMillis;
    }

    AnsweredRequests requests() {
        return requests;
    }

    SessionRecalls recalls() {
        return recalls;
    }

    Usage usage() {
        return usage;
    }

    long lastCommand() {
        return lastCommand;
    }

    /** A command proves that the session is alive: its TTL starts again. */
    void touch(LogPosition at) {
        lastCommand = at.value();
        deadlineMillis = 0;
    }

    boolean hasCheckpoint() {
        return deadlineMillis != 0;
    }

    void checkpoint(long deadlineMillis) {
        this.deadlineMillis = deadlineMillis;
    }

    @Nullable Claim claim(long number) {
        return claims.get(number);
    }

    void add(Claim claim) {
        Invariant.check(claims.put(claim.number(), claim) == null, "a request claims once");
        usage.addLocks(claim.lockCount());
    }

    void remove(Claim claim) {
        Invariant.check(claims.remove(claim.number()) != null, "a claim is known to its session");
        usage.addLocks(-claim.lockCount());
        recalls.holdEnded(claim.number());
    }

    void waitBegan(Claim claim) {
        waits++;
        usage.addWaiters(claim.lockCount());
    }

    void waitEnded(Claim claim) {
        waits--;
        usage.addWaiters(-claim.lockCount());
    }

    int waitCount() {
        return waits;
    }

    int holdCount() {
        return claims.size() - waits;
    }

    /**
     * Whether the owner may hold or await a lock. Looks at a few claims only, as it is asked often.
     */
    boolean mayHaveClaims(long owner) {
        int looked = 0;
        for (Claim claim : claims.values()) {
            looked++;
            if (claim.lock().owner() == owner || looked > MAX_CLAIMS_LOOKED_AT) {
                return true;
            }
        }
        return false;
    }

    List<Claim> claims() {
        return List.copyOf(claims.values());
    }

    SessionRecord toRecord() {
        return new SessionRecord(
                id,
                secret,
                ttlMillis,
                metadata,
                user,
                lastCommand,
                deadlineMillis,
                requests.answeredUpTo(),
                requests.copy(),
                recalls.copy());
    }
}
