package io.raftlock.server.simulation;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.memory.MemoryLog;
import io.raftlock.server.net.Administration;
import io.raftlock.server.net.ClientChannel;
import io.raftlock.server.net.ClientConnection;
import io.raftlock.server.net.LockService;
import io.raftlock.server.net.NodeFacts;
import io.raftlock.server.relay.RelayHost;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.wire.BufferBudget;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The real front end and session ticker of a node, under virtual time and without sockets. The id
 * of a member is its client address, and everybody is an administrator. To be called by the tasks
 * of its scheduler alone.
 */
public final class VirtualNode<L extends ReplicatedLog> {
    private final String address;
    private final L log;
    private final InternalLimits limits;
    private final Scheduler scheduler;
    private final NodeClock clock;
    private final LockService service;
    private final Queue<Runnable> tickInbox = new ArrayDeque<>();
    private long turnsScheduled;
    private Supplier<ClusterIdentity> identity = () -> ClusterIdentity.UNKNOWN;

    /** The log has to report to {@link #events}, and to stamp entries by {@link #clusterMillis}. */
    public VirtualNode(String address, L log, Scheduler scheduler) {
        this(address, log, scheduler, InternalLimits.STANDARD);
    }

    VirtualNode(String address, L log, Scheduler scheduler, InternalLimits limits) {
        this.limits = limits;
        this.address = address;
        this.log = log;
        this.scheduler = scheduler;
        clock = new NodeClock(scheduler::nanoTime);
        Facts facts = new Facts();
        service = new LockService(facts, facts, log, clock, this::postToTick, Long.MAX_VALUE);
        scheduleTurn(0);
    }

    /** Returns a node that leads a cluster of its own, whose log commits without delay. */
    public static VirtualNode<MemoryLog> alone(String address, Scheduler scheduler) {
        MemoryLog log =
                new MemoryLog(task -> scheduler.schedule(task, 0), scheduler::nanoTime, address);
        VirtualNode<MemoryLog> node = new VirtualNode<>(address, log, scheduler);
        log.start(node.events(), node::clusterMillis);
        log.lead();
        return node;
    }

    void identifyAs(Supplier<ClusterIdentity> cluster) {
        identity = cluster;
    }

    /** Must be called before the first connection is accepted. */
    RelayHost enableRelays() {
        return service.frontEnd().enableRelays(Integer.MAX_VALUE, new BufferBudget(16 << 20));
    }

    public L log() {
        return log;
    }

    public LogListener events() {
        return service;
    }

    public long clusterMillis() {
        return clock.clusterMillis();
    }

    /** Makes the cluster clock of this leader jump forward. */
    public void advanceClusterClock(long millis) {
        clock.cluster().start(log.leadership().term(), clusterMillis() + millis, clock.nanos());
    }

    /**
     * Accepts a connection.
     *
     * @param responses gets each frame that the node writes; must not call the node
     * @param closedByNode run if the node closes the connection
     */
    public Connection accept(Consumer<ResponseFrame> responses, Runnable closedByNode) {
        return new Connection(responses, closedByNode);
    }

    private void postToTick(Runnable task) {
        tickInbox.add(task);
        if (tickInbox.size() == 1) {
            scheduleTurn(0);
        }
    }

    private void scheduleTurn(long delayNanos) {
        long turn = ++turnsScheduled;
        scheduler.schedule(
                () -> {
                    if (turn == turnsScheduled) {
                        turn();
                    }
                },
                delayNanos);
    }

    private void turn() {
        while (!tickInbox.isEmpty()) {
            tickInbox.remove().run();
        }
        long waitNanos = service.turn(clock.nanos());
        scheduleTurn(tickInbox.isEmpty() ? waitNanos : 0);
    }

    /** The node's end of a connection. */
    public final class Connection {
        private final Consumer<ResponseFrame> responses;
        private final Runnable closedByNode;
        private final ClientConnection served;
        private boolean isClosed;

        private Connection(Consumer<ResponseFrame> responses, Runnable closedByNode) {
            this.responses = responses;
            this.closedByNode = closedByNode;
            served = service.frontEnd().open(new Channel(), () -> {}, () -> {});
        }

        /** A frame arrives. It is dropped if the connection is closed. */
        public void receive(RequestFrame frame) {
            if (!isClosed) {
                served.received(frame);
                served.allRead();
            }
        }

        /** The client has closed the connection, or it broke. */
        public void close() {
            if (!isClosed) {
                isClosed = true;
                scheduler.schedule(served::closed, 0);
            }
        }

        private final class Channel implements ClientChannel {
            private final Queue<ResponseFrame> unflushed = new ArrayDeque<>();

            @Override
            public String address() {
                return "virtual";
            }

            @Override
            public String certificateName() {
                return "";
            }

            @Override
            public void add(ResponseFrame frame) {
                unflushed.add(frame);
            }

            @Override
            public void flush() {
                flushNow();
            }

            @Override
            public void flushNow() {
                while (!isClosed && !unflushed.isEmpty()) {
                    ResponseFrame frame = unflushed.remove();

                    responses.accept(frame);
                }
            }

            @Override
            public Runnable schedule(Runnable task, long delayMillis) {
                AtomicBoolean isCancelled = new AtomicBoolean();
                scheduler.schedule(
                        () -> {
                            if (!isCancelled.get()) {
                                task.run();
                            }
                        },
                        TimeUnit.MILLISECONDS.toNanos(delayMillis));
                return () -> isCancelled.set(true);
            }

            @Override
            public void close() {
                if (!isClosed) {
                    Connection.this.close();
                    closedByNode.run();
                }
            }
        }
    }

    private final class Facts implements NodeFacts, Administration {
        @Override
        public InternalLimits limits() {
            return limits;
        }

        @Override
        public KeyLimits keyLimits() {
            return new KeyLimits(10_000, false);
        }

        @Override
        public String nodeId() {
            return address;
        }

        @Override
        public ClusterIdentity identity() {
            return identity.get();
        }

        @Override
        public String ownAddress() {
            return address;
        }

        @Override
        public String addressOfOther(String memberId) {
            return memberId.equals(address) ? "" : memberId;
        }

        @Override
        public Optional<String> objectionToTtl(long ttlMillis) {
            return Optional.empty();
        }

        @Override
        public void status(Consumer<Response> answer) {
            handle(new Request.Status(), answer);
        }

        @Override
        public void members(Consumer<Response> answer) {
            answer.accept(new Response.Members(address, log.memberAddresses()));
        }

        @Override
        public Response.Refused objectionTo(String adminSecret) {
            return null;
        }

        @Override
        public void handle(Request request, Consumer<Response> answer) {
            answer.accept(new Response.Refused(ErrorCode.DENIED, "not on a virtual node"));
        }
    }
}
