package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.collection.LongObjectHashMap;
import io.raftlock.server.wire.SocketWriter;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One connection to a peer, with the calls that await responses on it. Any thread may make calls
 * and write them to the socket; responses are read on the event loop.
 *
 * <p>A call is removed from {@link #pendingCalls} by its response, its timeout or the end of the
 * connection, whichever comes first.
 */
final class OutboundConnection extends SimpleChannelInboundHandler<Frame> {
    /** Id of the call that introduces this node; all others have higher ids. */
    private static final long INTRODUCTION_CALL_ID = 0;

    /**
     * If a timer fires at least this late, the event loop is assumed to have been too busy to read
     * responses.
     */
    private static final long LATE_TIMER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long the event loop gets to read responses after a timer has fired late. */
    private static final long TIME_TO_READ_MILLIS = 1;

    private final Channel channel;
    private final SocketWriter writer;
    private final Link link;
    private final FailureDetector detector;
    private final Introductions introductions;

    /** Why the peer's responses are ignored, or null. */
    private volatile @Nullable String refusalReason;

    /** When a log or snapshot transfer last advanced. Written by the event loop. */
    private volatile long lastProgressNanos = System.nanoTime();

    // Guarded by this. Nothing is written and no callback runs with the lock held.
    private final LongObjectHashMap<OutboundCall> pendingCalls = new LongObjectHashMap<>();
    private boolean isClosed;
    private boolean isTimerSet;
    private long timerDueNanos;

    OutboundConnection(
            Channel channel,
            SocketWriter writer,
            Link link,
            FailureDetector detector,
            Introductions introductions) {
        this.channel = channel;
        this.writer = writer;
        this.link = link;
        this.detector = detector;
        this.introductions = introductions;
    }

    // -- any thread

    boolean isActive() {
        return channel.isActive();
    }

    void close() {
        channel.close();
    }

    /**
     * Sends this node's {@linkplain Introductions introduction}. Must come before the first call,
     * so that the peer handles the introduction first, and introduces itself before it answers
     * anything else. No call waits for this exchange.
     */
    void introduce() {
        String introduction = introductions.own();
        if (!introduction.isEmpty()) {
            refusalReason = "it has not introduced itself";
            Frame frame =
                    Frame.of(INTRODUCTION_CALL_ID, IntroductionText.encodeRequest(introduction));
            writer.send(frame.encode(channel.alloc()), () -> {});
        }
    }

    /** Whether the peer's responses are accepted. */
    boolean isAccepted() {
        return refusalReason == null;
    }

    void send(OutboundCall call) {
        try {
            if (!register(call)) {
                failUnsent(call, "the connection to " + link.peer() + " is closed");
                return;
            }
        } catch (RejectedExecutionException e) {
            failUnsent(call, "the client is closed");
            return;
        }
        detector.callSent(System.nanoTime());
        // Fault injection may drop or delay the request.
        LinkFaults.Fate fate = link.fateOfRequest(call.type());
        if (fate.lost()) {
            call.dropFrame();
        } else {
            runAfter(fate.delay(), () -> writer.send(call.frame(), call::frameWritten));
        }
    }

    private static void failUnsent(OutboundCall call, String reason) {
        call.dropFrame();
        call.fail(new ConnectionLostException(reason));
    }

    private synchronized boolean register(OutboundCall call) {
        if (isClosed) {
            return false;
        }
        setTimer(call.dueNanos(lastProgressNanos));
        pendingCalls.put(call.id(), call);
        return true;
    }

    /**
     * Ensures that the timer fires by {@code dueNanos}. One timer serves all calls, as nearly all
     * of them are answered long before they time out.
     */
    private void setTimer(long dueNanos) {
        if (!isTimerSet || dueNanos - timerDueNanos < 0) {
            channel.eventLoop()
                    .schedule(
                            () -> timerExpired(dueNanos),
                            dueNanos - System.nanoTime(),
                            TimeUnit.NANOSECONDS);
            isTimerSet = true;
            timerDueNanos = dueNanos;
        }
    }

    private synchronized @Nullable OutboundCall take(long callId) {
        return pendingCalls.remove(callId);
    }

    // -- on the event loop

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Frame answer) {
        LinkFaults.Fate fate = link.fateOfAnswer(answer.type());
        if (!fate.lost()) {
            detector.answered();
            runAfter(fate.delay(), () -> handleResponse(answer));
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof FrameDecoder.StillReceiving) {
            detector.answered();
            lastProgressNanos = System.nanoTime();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void handleResponse(Frame answer) {
        if (answer.callId() == INTRODUCTION_CALL_ID
                || answer.type() == RaftMessage.FORMAT_RESPONSE) {
            refusalReason = IntroductionText.refusalIn(answer.body());
            if (refusalReason == null) {
                refusalReason = introductions.checkPeer(IntroductionText.decode(answer.body()));
            }
        }
        OutboundCall call = take(answer.callId());
        if (answer.callId() == Frame.STILL_RECEIVING || (call != null && call.isTransfer())) {
            lastProgressNanos = System.nanoTime();
        }
        if (call == null) {
            return; // The call has timed out, or the frame belongs to no call.
        }
        String reason = refusalReason;
        if (reason != null) {
            call.fail(new RemotingException(link.peer() + " is ignored: " + reason));
        } else if (answer.type().isResponseTo(call.type())) {
            call.succeed(answer.body());
        } else {
            call.fail(
                    new RemotingException(answer.type() + " is not a response to " + call.type()));
            channel.close();
        }
    }

    /**
     * Fails overdue calls. If the event loop was busy, for example applying an entry, it first gets
     * a moment to read responses that arrived in time.
     */
    private void timerExpired(long dueNanos) {
        if (System.nanoTime() - dueNanos < LATE_TIMER_NANOS) {
            failOverdue(dueNanos);
        } else {
            channel.eventLoop()
                    .schedule(
                            () -> failOverdue(dueNanos),
                            TIME_TO_READ_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    private void failOverdue(long dueNanos) {
        long now = System.nanoTime();
        List<OutboundCall> overdueCalls = takeOverdue(dueNanos, now);
        // Close before failing the calls, as a caller that retries at once needs a new connection.
        if (detector.shouldClose(now)) {
            channel.close();
        }
        for (OutboundCall call : overdueCalls) {
            call.fail(
                    new InvokeTimeoutException(
                            "%s to %s had no answer in %s ms"
                                    .formatted(call.type(), link.peer(), call.timeoutMillis())));
        }
    }

    private synchronized List<OutboundCall> takeOverdue(long dueNanos, long nowNanos) {
        if (dueNanos != timerDueNanos) {
            return List.of(); // Replaced by a timer with an earlier deadline.
        }
        isTimerSet = false;
        List<OutboundCall> overdueCalls =
                pendingCalls.values().stream()
                        .filter(call -> call.dueNanos(lastProgressNanos) - nowNanos <= 0)
                        .toList();
        overdueCalls.forEach(call -> pendingCalls.remove(call.id()));
        pendingCalls.values().stream()
                .mapToLong(call -> call.dueNanos(lastProgressNanos))
                .reduce((one, other) -> one - other < 0 ? one : other)
                .ifPresent(this::setTimer);
        return overdueCalls;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        for (OutboundCall call : takeAll()) {
            call.fail(
                    new ConnectionLostException("the connection to " + link.peer() + " was lost"));
        }
        ctx.fireChannelInactive();
    }

    private synchronized List<OutboundCall> takeAll() {
        isClosed = true;
        List<OutboundCall> calls = List.copyOf(pendingCalls.values());
        pendingCalls.clear();
        return calls;
    }

    private void runAfter(Duration delay, Runnable action) {
        if (delay.isZero()) {
            action.run();
        } else {
            channel.eventLoop().schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
