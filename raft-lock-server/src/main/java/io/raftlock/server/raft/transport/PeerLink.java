package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.Message;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.raftlock.server.wire.Initializer;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A link to a peer: at most one connection, opened on demand and reopened when it is lost. Callers
 * share any connection attempt in progress. Thread-safe.
 */
final class PeerLink {
    private final Link link;
    private final EventLoop loop;
    private final Bootstrap bootstrap;
    private final Runnable onConnected;
    private final FailureDetector detector = new FailureDetector();
    private final SendWindow window = new SendWindow();
    private final AtomicLong lastCallId = new AtomicLong();
    private final AtomicReference<@Nullable Promise<OutboundConnection>> latestAttempt =
            new AtomicReference<>();

    /** Whether the last completed connection attempt succeeded. Cleared by {@link #close}. */
    private volatile boolean wasReachable;

    /**
     * Creates a link without connecting.
     *
     * @param onConnected called on the event loop each time a connection is established
     */
    PeerLink(
            Link link,
            EventLoop loop,
            Bootstrap baseBootstrap,
            TransportSecurity security,
            Introductions introductions,
            Runnable onConnected) {
        this.link = link;
        this.loop = loop;
        this.onConnected = onConnected;
        this.bootstrap =
                baseBootstrap
                        .clone(loop)
                        .handler(
                                new Initializer(
                                        channel -> initPipeline(channel, security, introductions)));
    }

    EventLoop loop() {
        return loop;
    }

    SendWindow window() {
        return window;
    }

    /** Whether a call would be written at once. */
    boolean isReady() {
        Promise<OutboundConnection> attempt = latestAttempt.get();
        return attempt != null && isUp(attempt) && window.isOpen();
    }

    /** Whether a call made while disconnected is likely to be sent soon, on a new connection. */
    boolean canReconnect() {
        return wasReachable && window.isOpen();
    }

    /** Whether the peer has introduced itself and its responses are accepted. */
    boolean isAccepted() {
        Promise<OutboundConnection> attempt = latestAttempt.get();
        return attempt != null && isUp(attempt) && attempt.getNow().isAccepted();
    }

    void startConnecting() {
        Promise<OutboundConnection> _ = currentOrNewAttempt();
    }

    /** Starts connecting, and calls {@code onFailure} if that fails. */
    void startConnecting(Consumer<Throwable> onFailure) {
        currentOrNewAttempt()
                .addListener(
                        future -> {
                            if (!future.isSuccess()) {
                                onFailure.accept(future.cause());
                            }
                        });
    }

    /**
     * Waits until there is a connection. The engine calls this with its write lock held, so this
     * method waits only for the TCP connection, never for a response from the peer. See the
     * package's threading rules.
     */
    void awaitConnected(long timeoutMillis) throws InterruptedException, RemotingException {
        if (!link.isOpen()) {
            throw new ConnectionFailureException("cut off from " + link.peer());
        }
        Promise<OutboundConnection> attempt = currentOrNewAttempt();
        if (!attempt.isDone() && loop.inEventLoop()) {
            throw new RemotingException("cannot wait for " + link.peer() + " on its event loop");
        }
        if (!attempt.await(timeoutMillis)) {
            throw new InvokeTimeoutException(
                    "no connection to " + link.peer() + " in " + timeoutMillis + " ms");
        }
        if (!attempt.isSuccess()) {
            throw connectFailure(attempt);
        }
    }

    /**
     * Sends a request without blocking. The callback runs on its own executor, if it has one,
     * except that the response to an append request is always handled on the event loop.
     */
    void call(Message request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        Frame frame = Frame.of(lastCallId.incrementAndGet(), request);
        ByteBuf bytes = encode(frame);
        try {
            window.admit(bytes.readableBytes());
        } catch (RemotingException e) {
            bytes.release();
            throw e;
        }
        send(new OutboundCall(frame, bytes, timeoutMillis, callback, this));
    }

    private void send(OutboundCall call) {
        Promise<OutboundConnection> attempt = currentOrNewAttempt();
        if (attempt.isSuccess()) {
            attempt.getNow().send(call);
            return;
        }
        attempt.addListener(
                (Future<OutboundConnection> future) -> {
                    if (future.isSuccess()) {
                        future.getNow().send(call);
                    } else {
                        call.dropFrame();
                        call.fail(connectFailure(future));
                    }
                });
    }

    void close() {
        wasReachable = false;
        Promise<OutboundConnection> attempt = latestAttempt.get();
        if (attempt != null) {
            attempt.addListener(
                    (Future<OutboundConnection> future) -> {
                        if (future.isSuccess()) {
                            future.getNow().close();
                        }
                    });
        }
    }

    /**
     * Returns the attempt that is under way or has led to the current connection, or starts a new
     * one.
     */
    private Promise<OutboundConnection> currentOrNewAttempt() {
        while (true) {
            Promise<OutboundConnection> current = latestAttempt.get();
            if (current != null && (!current.isDone() || isUp(current))) {
                return current;
            }
            Promise<OutboundConnection> next = loop.newPromise();
            if (latestAttempt.compareAndSet(current, next)) {
                connectOnLoop(next);
                return next;
            }
        }
    }

    private static boolean isUp(Promise<OutboundConnection> attempt) {
        return attempt.isSuccess() && attempt.getNow().isActive();
    }

    /**
     * Connects on the event loop, because name resolution can be slow and the caller may hold
     * engine locks.
     */
    private void connectOnLoop(Promise<OutboundConnection> attempt) {
        try {
            loop.execute(() -> connect(attempt));
        } catch (RejectedExecutionException e) {
            attempt.setFailure(e);
        }
    }

    private void connect(Promise<OutboundConnection> attempt) {
        ChannelFuture connectFuture = bootstrap.connect(link.peer().getIp(), link.peer().getPort());
        connectFuture.addListener(
                future -> {
                    wasReachable = future.isSuccess();
                    if (!future.isSuccess()) {
                        attempt.setFailure(future.cause());
                        return;
                    }
                    OutboundConnection connection =
                            connectFuture.channel().pipeline().get(OutboundConnection.class);
                    if (connection == null) {
                        // The connection was closed at once, and its handlers are gone.
                        attempt.setFailure(new ClosedChannelException());
                        return;
                    }
                    finishConnect(connection, attempt);
                });
    }

    /**
     * Introduces this node on each new connection, including those for heartbeats, before any call
     * is made. Runs on the event loop.
     */
    private void finishConnect(OutboundConnection connection, Promise<OutboundConnection> attempt) {
        connection.introduce();
        attempt.setSuccess(connection);
        onConnected.run();
    }

    private void initPipeline(
            Channel channel, TransportSecurity security, Introductions introductions) {
        security.secureOutbound(channel.pipeline(), link.peer());
        Pipelines.addFraming(
                channel.pipeline(),
                RaftMessage.Direction.RESPONSE,
                new OutboundConnection(
                        channel, security.writer(channel), link, detector, introductions));
    }

    private static ByteBuf encode(Frame frame) throws RemotingException {
        try {
            return frame.encode(Sockets.ALLOCATOR);
        } catch (IllegalArgumentException e) {
            throw new RemotingException(e);
        }
    }

    private RemotingException connectFailure(Future<?> attempt) {
        Throwable cause = attempt.cause();
        return new ConnectionFailureException(
                "no connection to " + link.peer() + ": " + cause.getMessage(), cause);
    }
}
