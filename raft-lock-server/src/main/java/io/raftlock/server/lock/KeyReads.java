package io.raftlock.server.lock;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Serves the Redis port's reads that need no log entry. Time arguments come from the running
 * cluster clock, which is ahead of the timestamp of the last applied entry. Use only during a read
 * of the state, when no entry is being applied.
 */
public final class KeyReads {
    private final Sessions sessions;
    private final Access access;
    private final Locks locks;
    private final KeyCommands keys;

    KeyReads(Sessions sessions, Access access, Locks locks, KeyCommands keys) {
        this.sessions = sessions;
        this.access = access;
        this.locks = locks;
        this.keys = keys;
    }

    /** Whether the session is open and its user may acquire all these locks. */
    public boolean mayUse(SessionId id, List<LockName> names) {
        Session session = sessions.find(id);
        return session != null && !session.isEnding() && access.mayAcquire(session, names);
    }

    /** Whether a user, or an anonymous caller if the name is null, may acquire the lock. */
    public boolean mayUse(@Nullable String userName, LockName name) {
        User user =
                userName == null || !access.isOn()
                        ? access.find(User.ANYONE.id())
                        : access.find(userName);
        return user != null && user.may(Right.Action.ACQUIRE, name.value());
    }

    public KeyVersion version(LockName name, long nowMillis) {
        Lock lock = locks.find(name);
        Grant hold = lock == null ? null : lock.oldestGrant();
        if (hold == null || hold.value() == null) {
            return new KeyVersion(keys.exists(name), 0, 0);
        }
        return hold.isExpired(nowMillis)
                ? new KeyVersion(lock != null && lock.waiterCount() > 0, 0, 0)
                : new KeyVersion(true, hold.token(), hold.deadlineMillis());
    }

    /**
     * Returns the request's result if it is a no-op ("idle"): applying it now would change nothing.
     * Returns null if the request has to go through the log.
     */
    public @Nullable KeyResult resultIfIdle(Request.Transact request, long nowMillis) {
        KeyTransaction transaction = request.transaction();
        for (LockName name : transaction.keys()) {
            if (!isSideEffectFree(name, nowMillis)) {
                return null;
            }
        }
        return mayUse(request.session(), transaction.keys())
                ? keys.dryRun(transaction, nowMillis)
                : null;
    }

    /**
     * Whether a request for this name has no side effects. The possible side effects are ending an
     * expired hold, recalling a cached one, and bypassing a waiting lock set.
     */
    private boolean isSideEffectFree(LockName name, long nowMillis) {
        Lock lock = locks.find(name);
        if (lock == null) {
            return !keys.exists(name);
        }
        Grant hold = lock.oldestGrant();
        return hold != null && !hold.isCached() && !hold.isExpired(nowMillis);
    }
}
