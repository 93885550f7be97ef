package io.raftlock.chaos.workload;

import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.cluster.PlainSession;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A queue for one lock: a session that holds it and many that wait, each on a connection of its
 * own. Owned by one thread.
 */
public final class WaitingLine {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final Duration BOUND = Duration.ofSeconds(30);

    private final LockName name;
    private final Deque<PlainSession> waiting = new ArrayDeque<>();
    private final List<PlainSession> all;
    private PlainSession holder;
    private long token;

    private record Place(PlainSession session, int position) {}

    private WaitingLine(LockName name, List<PlainSession> all, long token) {
        this.name = name;
        this.all = all;
        this.holder = all.get(0);
        this.token = token;
    }

    /** Opens a session on each connection; the first acquires the lock and the others queue. */
    public static WaitingLine form(List<NodeConnection> connections, LockName name)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<PlainSession> all =
                Batches.each(connections, BOUND, each -> PlainSession.open(each, TTL, "waiting"));
        Response granted = await(all.get(0).acquire(name));
        WaitingLine line =
                new WaitingLine(
                        name,
                        all,
                        NodeConnection.as(Response.Granted.class, granted).grant().token());
        List<PlainSession> others = all.subList(1, all.size());
        List<Place> places = Batches.each(others, BOUND, each -> place(each, name));
        places.stream()
                .sorted(Comparator.comparing(Place::position))
                .forEach(place -> line.waiting.add(place.session));
        return line;
    }

    private static CompletableFuture<Place> place(PlainSession session, LockName name) {
        return session.acquire(name)
                .thenApply(
                        answer ->
                                new Place(
                                        session,
                                        NodeConnection.as(Response.Queued.class, answer)
                                                .position()));
    }

    /**
     * Has the holder release the lock, waits until the next session has it, and queues the former
     * holder again.
     *
     * @return nanoseconds from the release to the push that grants the lock
     */
    public long passOn() throws InterruptedException, ExecutionException, TimeoutException {
        PlainSession former = holder;
        PlainSession next = waiting.removeFirst();
        long start = System.nanoTime();
        CompletableFuture<Response> released = former.release(name, token);
        NodeConnection.Push push = awaitPush(next);
        NodeConnection.as(Response.Released.class, await(released));
        long nextToken = NodeConnection.as(Response.Granted.class, push.response()).grant().token();
        if (nextToken <= token) {
            throw new IllegalStateException("token " + nextToken + " after " + token);
        }
        holder = next;
        token = nextToken;
        NodeConnection.as(Response.Queued.class, await(former.acquire(name)));
        waiting.addLast(former);
        return push.nanos() - start;
    }

    /** Cancels all waiters, and then releases the lock. */
    public void giveUp() throws InterruptedException, ExecutionException, TimeoutException {
        Batches.each(List.copyOf(waiting), BOUND, PlainSession::cancel)
                .forEach(answer -> NodeConnection.as(Response.Cancelled.class, answer));
        waiting.clear();
        NodeConnection.as(Response.Released.class, await(holder.release(name, token)));
    }

    /** Returns how many pushes there were besides the grants. */
    public int unexpectedPushes() {
        return all.stream().mapToInt(session -> session.connection().pushes().size()).sum();
    }

    private static NodeConnection.Push awaitPush(PlainSession session) throws InterruptedException {
        NodeConnection.Push push =
                session.connection().pushes().poll(BOUND.toMillis(), TimeUnit.MILLISECONDS);
        if (push == null) {
            throw new IllegalStateException("the next in the queue was not notified");
        }
        return push;
    }

    private static Response await(CompletableFuture<Response> answer)
            throws InterruptedException, ExecutionException, TimeoutException {
        return answer.get(BOUND.toMillis(), TimeUnit.MILLISECONDS);
    }
}
