package io.raftlock.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.net.ClientChannel;
import io.raftlock.server.net.ClientConnection;
import io.raftlock.server.wire.CoalescedTask;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Connects a gateway's callers to their own node. The front end serves them like clients on its
 * port, and so relays them to the leader. They take no place on any port. Owned by the gateway's
 * thread.
 */
public final class Connector implements GatewayPlatform {
    private static final long MEMBER_TIMEOUT_MILLIS = 3_000;
    private static final long TURN_NANOS = 20_000_000;

    private final EventLoop loop;
    private final GatewayNode node;

    public Connector(EventLoop loop, GatewayNode node) {
        this.loop = loop;
        this.node = node;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        try {
            return loop.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            // Other threads still answer the callers of a gateway that has stopped.
            return CompletableFuture.failedFuture(stopped);
        }
    }

    @Override
    public Connection connect(
            GatewayCaller caller, Consumer<ResponseFrame> frames, Runnable onClosed) {
        return new LocalConnection(caller, frames, onClosed);
    }

    /** Whether this node knows the caller as a user. The leader may know better. */
    public boolean knows(GatewayCaller caller) {
        return node.frontEnd().knowsCaller(caller.certificateName(), caller.login());
    }

    /**
     * Asks the member with this client address, whether or not it is the leader. The response is
     * {@link Response.Unknown} if it does not answer.
     */
    public CompletableFuture<Response> askMember(
            String member, GatewayCaller caller, Request request) {
        CompletableFuture<Response> answer =
                member.equals(node.frontEnd().ownAddress())
                        ? askOwnNode(caller, request)
                        : node.frontEnd()
                                .askMember(
                                        member,
                                        caller.address(),
                                        caller.certificateName(),
                                        caller.login(),
                                        request);
        Future<?> timeout =
                schedule(
                        () -> answer.complete(new Response.Unknown("the member is too slow")),
                        MEMBER_TIMEOUT_MILLIS);
        return answer.whenCompleteAsync((response, failure) -> timeout.cancel(false), loop);
    }

    private CompletableFuture<Response> askOwnNode(GatewayCaller caller, Request request) {
        CompletableFuture<Response> greeting = new CompletableFuture<>();
        CompletableFuture<Response> answer = new CompletableFuture<>();
        Connection connection =
                connect(
                        caller,
                        frame -> {
                            if (!frame.isPush()) {
                                (greeting.isDone() ? answer : greeting).complete(frame.response());
                            }
                        },
                        () -> {});
        int version = ProtocolLimits.NEWEST_VERSION;
        connection.send(
                new RequestFrame(
                        ProtocolLimits.DEFAULT_GROUP,
                        1,
                        new Request.Hello(version, version, caller.login())));
        greeting.thenAccept(
                response -> {
                    if (response instanceof Response.Welcome) {
                        connection.send(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 2, request));
                    } else {
                        answer.complete(response);
                    }
                });
        answer.thenRun(connection::close);
        return answer;
    }

    /** The gateway's end of a connection. Its thread is the event loop of the node's end. */
    private final class LocalConnection implements Connection {
        private final Queue<ResponseFrame> unread = new ConcurrentLinkedQueue<>();
        private final CoalescedTask nextTurn = new CoalescedTask(loop, this::turn);
        private final GatewayCaller caller;
        private final Consumer<ResponseFrame> frames;
        private final Runnable onClosed;
        private final ClientConnection served;
        private boolean hasSent;
        private boolean isYielding;
        private boolean isClosed;

        LocalConnection(GatewayCaller caller, Consumer<ResponseFrame> frames, Runnable onClosed) {
            this.caller = caller;
            this.frames = frames;
            this.onClosed = onClosed;
            served = node.frontEnd().open(new NodeEnd(), () -> {}, () -> {});
        }

        @Override
        public void send(RequestFrame frame) {
            Response refusal = frame.request() instanceof Request.Hello ? node.refusal() : null;
            if (refusal != null) {
                unread.add(new ResponseFrame(frame.callId(), refusal));
            } else if (!isClosed) {
                // The codec bounds and normalizes what a caller has sent, as for any other client.
                ByteBuf bytes = Unpooled.buffer();
                FramePipeline.writeFrame(frame, bytes);
                served.received(MessageCodec.decodeRequest(bytes.skipBytes(Integer.BYTES)));
                hasSent = true;
            }
            nextTurn.request();
        }

        /**
         * Passes on the responses so far, and then all requests since the last turn at once. Large
         * responses take long to render, so after a full turn other callers are read first. But a
         * turn finishes the Redis results that were due at its start: they are small, one may be a
         * renewal's, and reading a crowd takes far longer than a turn.
         */
        private void turn() {
            long startNanos = nanoTime();
            for (int due = isYielding ? 0 : unread.size();
                    !isClosed && !isYielding && !unread.isEmpty();
                    due--) {
                ResponseFrame frame = unread.remove();
                frames.accept(frame);
                boolean mayYield = due <= 1 || !(frame.response() instanceof Response.Transacted);
                if (mayYield && nanoTime() - startNanos > TURN_NANOS) {
                    isYielding = true;
                    schedule(this::resume, 0);
                }
            }
            if (hasSent) {
                hasSent = false;
                served.allRead();
            }
        }

        private void resume() {
            isYielding = false;
            turn();
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                served.abort();
            }
        }

        /** For use by any thread. */
        private final class NodeEnd implements ClientChannel {
            @Override
            public String address() {
                return caller.address();
            }

            @Override
            public String certificateName() {
                return caller.certificateName();
            }

            /**
             * Only a certificate needs an encrypted relay. Of a secret, just the hash travels, as
             * it does in the log, so callers keep their way while TLS is being enabled.
             */
            @Override
            public boolean isEncrypted() {
                return !caller.certificateName().isEmpty();
            }

            @Override
            public void add(ResponseFrame frame) {
                unread.add(frame);
            }

            @Override
            public void flush() {
                nextTurn.request();
            }

            @Override
            public Runnable schedule(Runnable task, long delayMillis) {
                Future<?> timer = Connector.this.schedule(task, delayMillis);
                return () -> timer.cancel(false);
            }

            @Override
            public void close() {
                schedule(onClosed, 0);
            }
        }
    }
}
