package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Outcome;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The quotas of the model. What is in use is counted anew for each question. */
final class ModelQuotas {
    private final Set<Quota> quotas = new HashSet<>();
    private final ModelLocks locks;
    private final Function<SessionId, String> clientOf;

    ModelQuotas(ModelLocks locks, Function<SessionId, String> clientOf) {
        this.locks = locks;
        this.clientOf = clientOf;
    }

    Outcome set(Quota quota) {
        if (quota.scope() == Quota.Scope.PREFIX && quota.resource() == Quota.Resource.SESSIONS) {
            return new Outcome.Refused(ErrorCode.CHANGE_REFUSED);
        }
        find(quota.scope(), quota.name(), quota.resource()).ifPresent(quotas::remove);
        if (quota.most() != Quota.UNLIMITED) {
            quotas.add(quota);
        }
        return new Outcome.Done();
    }

    private Stream<Quota> all(Quota.Scope scope, Quota.Resource resource) {
        return quotas.stream().filter(each -> each.scope() == scope && each.resource() == resource);
    }

    private Optional<Quota> find(Quota.Scope scope, String name, Quota.Resource resource) {
        return all(scope, resource).filter(each -> each.name().equals(name)).findAny();
    }

    /** Returns how many a client may have. */
    int most(String client, Quota.Resource resource) {
        return find(Quota.Scope.CLIENT, client, resource)
                .or(() -> find(Quota.Scope.CLIENT, "", resource))
                .map(Quota::most)
                .orElse(Quota.UNLIMITED);
    }

    /** Whether there is room for the claim among the locks, or among the waiters. */
    boolean allow(Claim claim, Quota.Resource resource) {
        return quotas.isEmpty()
                || fitsClient(claim, resource)
                        && all(Quota.Scope.PREFIX, resource)
                                .allMatch(quota -> fitsPrefix(claim, quota));
    }

    private boolean fitsClient(Claim claim, Quota.Resource resource) {
        String client = clientOf.apply(claim.session());
        Stream<String> claiming =
                locks.under("")
                        .flatMap(
                                lock ->
                                        resource == Quota.Resource.LOCKS
                                                ? lock.claims()
                                                : lock.queue().stream())
                        .filter(each -> each.session().value() != 0)
                        .map(each -> clientOf.apply(each.session()));
        Stream<String> reserving =
                locks.under("")
                        .flatMap(lock -> lock.holds().stream())
                        .filter(hold -> hold.isReservation() && resource == Quota.Resource.LOCKS)
                        .map(hold -> hold.handover().client());
        long used = Stream.concat(claiming, reserving).filter(client::equals).count();
        return used + claim.lock().names().size() <= most(client, resource);
    }

    private boolean fitsPrefix(Claim claim, Quota quota) {
        boolean countsWaiters = quota.resource() == Quota.Resource.WAITERS;
        long more =
                claim.lock().names().stream()
                        .filter(name -> name.value().startsWith(quota.name()))
                        .filter(name -> countsWaiters || locks.get(name).isUnused())
                        .count();
        int used =
                locks.under(quota.name())
                        .mapToInt(lock -> countsWaiters ? lock.queue().size() : 1)
                        .sum();
        return more == 0 || used + more <= quota.most();
    }

    void compareWith(List<Quota> state) {
        require(quotas.equals(Set.copyOf(state)), "the quotas are %s instead of %s", state, quotas);
    }
}
