package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/** Enforces the quotas of clients and of lock name prefixes. Owned by the state machine. */
public final class Quotas {
    static final int MAX_QUOTAS = 1_000;

    private static final List<Quota.Resource> PREFIX_RESOURCES =
            List.of(
                    Quota.Resource.LOCKS,
                    Quota.Resource.WAITERS,
                    Quota.Resource.LATCHES,
                    Quota.Resource.SEMAPHORES);

    private final Sessions sessions;
    private final Locks locks;
    private QuotaTable table;

    Quotas(List<Quota> savedQuotas, Sessions sessions, Locks locks) {
        this.sessions = sessions;
        this.locks = locks;
        table = new QuotaTable(savedQuotas);
        savedQuotas.stream()
                .filter(Quotas::isForPrefix)
                .forEach(quota -> locks.trackPrefix(quota.name()));
    }

    private static boolean isForPrefix(Quota quota) {
        return quota.scope() == Quota.Scope.PREFIX;
    }

    public QuotaTable table() {
        return table;
    }

    /**
     * Returns how much of the quota is in use; 0 for resources that the leader counts outside the
     * state machine, such as connections.
     */
    public int used(Quota quota) {
        Usage usage =
                isForPrefix(quota)
                        ? locks.totals().prefixes().find(quota.name())
                        : sessions.usageOf(quota.name());
        return usage == null ? 0 : usage.of(quota.resource());
    }

    /** Sets or removes a quota. Existing usage above it is unaffected. */
    Outcome set(Quota quota) {
        long limit = quota.most();
        if (limit < 0) {
            return new Outcome.Refused(ErrorCode.MALFORMED);
        }
        if (isForPrefix(quota) && !PREFIX_RESOURCES.contains(quota.resource())) {
            return new Outcome.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    "a prefix has quotas of locks, waiters, latches and semaphores only:"
                            + " set this one for a client");
        }
        QuotaTable newTable = table.with(quota);
        List<Quota> all = newTable.all();
        if (all.size() > MAX_QUOTAS) {
            return new Outcome.Refused(
                    ErrorCode.CHANGE_REFUSED,
                    "the cluster has "
                            + MAX_QUOTAS
                            + " quotas, which is the limit: remove one first");
        }
        table = newTable;
        if (all.stream().anyMatch(each -> isForPrefix(each) && each.name().equals(quota.name()))) {
            locks.trackPrefix(quota.name());
        } else {
            locks.totals().prefixes().untrack(quota.name());
        }
        return new Outcome.Done();
    }

    /** Returns a refusal if another session would exceed the client's quota, or else null. */
    @Nullable Outcome refusalForSession(String client) {
        return refusal(Quota.Scope.CLIENT, sessions.usageOf(client), Quota.Resource.SESSIONS, 1);
    }

    /**
     * Returns a refusal if holding or awaiting the claim's locks would exceed a quota, or else
     * null.
     */
    @Nullable Outcome refusalForLocks(Session session, Claim claim) {
        return table.isEmpty() ? null : refusalForLocks(session, claim.names());
    }

    /** Returns a refusal if these additional locks would exceed a quota, or else null. */
    @Nullable Outcome refusalForLocks(Session session, List<LockName> names) {
        return refusal(session, names, Quota.Resource.LOCKS, name -> locks.find(name) == null);
    }

    /** Returns a refusal if queueing the claim would exceed a quota, or else null. */
    @Nullable Outcome refusalForWait(Session session, Claim claim) {
        return table.isEmpty()
                ? null
                : refusal(session, claim.names(), Quota.Resource.WAITERS, name -> true);
    }

    /**
     * Returns a refusal if another latch or resized semaphore would exceed a quota, or else null.
     */
    @Nullable Outcome refusalForStored(Session session, LockName name, Quota.Resource resource) {
        return refusal(session, List.of(name), resource, any -> true);
    }

    /**
     * Checks the quotas of the prefixes, then that of the client.
     *
     * @param addsToPrefix whether a name adds to the usage of its prefixes
     */
    private @Nullable Outcome refusal(
            Session session,
            List<LockName> names,
            Quota.Resource resource,
            Predicate<LockName> addsToPrefix) {
        LinkedHashMap<String, Integer> addedByPrefix = new LinkedHashMap<>();
        for (LockName name : names) {
            if (addsToPrefix.test(name)) {
                for (Usage usage : locks.totals().prefixes().of(name)) {
                    Outcome refusal =
                            refusal(
                                    Quota.Scope.PREFIX,
                                    usage,
                                    resource,
                                    addedByPrefix.merge(usage.name(), 1, Integer::sum));
                    if (refusal != null) {
                        return refusal;
                    }
                }
            }
        }
        return refusal(Quota.Scope.CLIENT, session.usage(), resource, names.size());
    }

    private @Nullable Outcome refusal(
            Quota.Scope scope, Usage usage, Quota.Resource resource, int more) {
        String detail = table.objectionTo(scope, usage.name(), resource, usage.of(resource) + more);
        return detail == null ? null : new Outcome.Refused(ErrorCode.LIMIT_REACHED, detail);
    }
}
