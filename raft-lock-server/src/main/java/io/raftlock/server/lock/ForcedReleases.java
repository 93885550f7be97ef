package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * The {@link ForcedRelease}s whose holds have not ended yet. They affect no outcome, and are part
 * of snapshots from format 10. Owned by the state machine.
 */
final class ForcedReleases {

    private final TreeMap<ForcedRelease, Operator> operators =
            new TreeMap<>(
                    Comparator.comparing(ForcedRelease::session)
                            .thenComparingLong(ForcedRelease::number)
                            .thenComparing(ForcedRelease::name));

    ForcedReleases(List<ForcedRelease> saved) {
        saved.forEach(release -> operators.put(release, release.operator()));
    }

    private static ForcedRelease key(Grant hold) {
        Claim claim = hold.claim();
        return new ForcedRelease(claim.name(), claim.session(), claim.number(), Operator.UNKNOWN);
    }

    /**
     * Records a forced release.
     *
     * @param isSooner whether it brings the end forward, so that its operator is the one to name
     */
    void put(Grant hold, Operator operator, boolean isSooner) {
        operators.merge(
                key(hold),
                operator,
                (earlier, later) ->
                        isSooner ? later.orReasonOf(earlier) : earlier.orReasonOf(later));
    }

    /** Returns who is releasing the hold by force, or null. */
    @Nullable Operator find(Grant hold) {
        return operators.isEmpty() ? null : operators.get(key(hold));
    }

    void remove(Grant hold) {
        if (!operators.isEmpty()) {
            operators.remove(key(hold));
        }
    }

    void clear() {
        operators.clear();
    }

    List<ForcedRelease> snapshot() {
        return operators.entrySet().stream()
                .map(
                        entry ->
                                new ForcedRelease(
                                        entry.getKey().name(),
                                        entry.getKey().session(),
                                        entry.getKey().number(),
                                        entry.getValue()))
                .toList();
    }
}
