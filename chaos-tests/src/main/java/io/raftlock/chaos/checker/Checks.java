package io.raftlock.chaos.checker;

import java.util.List;

/** All checks, in order of invariants. */
public final class Checks {
    public static final List<Check> ALL =
            List.of(
                    new LogExclusionCheck(),
                    new LogOrderCheck(),
                    new TokenOrderCheck(),
                    new WglCheck(),
                    new ReadCheck(),
                    new TokenCheck(),
                    new FencedStoreCheck(),
                    new DurabilityCheck(),
                    new ExactlyOnceCheck(),
                    new ChangeCheck(),
                    new FailCheck(),
                    new ReplicaCheck(),
                    new TermCheck(),
                    new ExpiryCheck(),
                    new BeliefCheck(),
                    new LeakCheck(),
                    new QueueCheck(),
                    new LivenessCheck(),
                    new KeptLocksCheck(),
                    new InternalCheck(),
                    new LostDiskCheck(),
                    new SteadyLeaderCheck(),
                    new MemberChangeCheck(),
                    new LockSetCheck(),
                    new DetachedHoldCheck(),
                    new LatchCheck(),
                    new CachedTakeCheck(),
                    new RecallCheck(),
                    new HandOffCheck(),
                    new AsyncReleaseCheck(),
                    new KeyEffectCheck(),
                    new KeyReplyCheck(),
                    new ForcedReleaseCheck(),
                    new QuotaCheck(),
                    new UserCheck(),
                    new ProgressCheck(),
                    new HealthCheck(),
                    new LockHistoryCheck());

    private Checks() {}
}
