package io.raftlock.chaos.client;

import java.util.HashMap;
import java.util.Map;

/** Creates the workloads of a client's actors. Owned by the thread that starts the actors. */
final class Workloads {
    private final WorkloadKind kind;
    private final LockClients clients;
    private final Nodes nodes;
    private final StoreClient store;
    private final Map<Integer, WatchedClient> shared = new HashMap<>();

    Workloads(WorkloadKind kind, LockClients clients, Nodes nodes, StoreClient store) {
        this.kind = kind;
        this.clients = clients;
        this.nodes = nodes;
        this.store = store;
    }

    Workload of(Actor actor) {
        return switch (kind) {
            case FENCED_MUTEX -> new FencedMutex(actor, shared());
            case REENTRANT -> new Reentry(actor, shared());
            case FAIR_QUEUE -> new QueueWorkload(actor, shared(), clients);
            case FENCED_STORE -> new FencedUpdates(actor, shared(), store);
            case READ_WRITE -> new ReadersAndWriters(actor, clients);
            case SEMAPHORE -> new SharedPermits(actor, clients);
            case RESIZED_SEMAPHORE -> new ResizedPermits(actor, clients);
            case LATCH -> new LatchRounds(actor, clients);
            case LOCK_SETS -> new SetsAndDetachedHolds(actor, clients);
            case CACHED_LOCKS ->
                    new CachedTakes(actor, actor.number() < 2 ? shared() : clients.open(), store);
            case HAND_OFF -> new HandOffs(actor, shared(HandOffs.clientOf(actor)), store);
            case SESSIONS -> new SilentSessions(actor, clients, nodes);
            case MANY_KEYS, STEADY, TWO_NODES, ONE_NODE -> new ManyKeys(actor, clients);
            case HOLDER_READS -> new HolderReads(actor, nodes);
            case RETRIES -> new RetriedRequests(actor, nodes);
            case IDLE -> new IdleBursts(actor, shared());
            case REDIS_KEYS -> new RedisKeys(actor, nodes);
            case REDISSON -> new RedissonLocks(actor, nodes);
            case HTTP_CALLERS -> new HttpCallers(actor, nodes);
            case MINIMUM_HOLDS -> new MinimumHolds(actor, clients);
            case OPERATOR -> new Operator(actor, nodes);
            case SWEEP -> new Sweep(actor, shared());
        };
    }

    /** Returns the client that the actors of a program share. */
    private WatchedClient shared() {
        return shared(0);
    }

    private WatchedClient shared(int number) {
        return shared.computeIfAbsent(number, any -> clients.open());
    }
}
