package io.raftlock.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A connection to one node, with any number of requests in flight. It has no timeouts and retries
 * nothing. When it closes, unanswered requests fail with an {@link IOException} that says why.
 *
 * <p>The connection's state is confined to its event loop, and its futures complete on that loop.
 * Any thread may open the connection, send requests and close it.
 */
public final class Connection {
    private final Executor loopExecutor;
    private final Request.Hello hello;
    private final Consumer<Response> pushListener;
    private final Function<FrameChannel.Listener, FrameChannel> channelFactory;
    private final Conversation<CompletableFuture<Response>> conversation;
    private final CompletableFuture<Response> greeting = new CompletableFuture<>();
    private final CompletableFuture<IOException> closed = new CompletableFuture<>();
    private FrameChannel frameChannel;
    private Runnable connectChannel = () -> {};
    private @Nullable Handshake handshake;
    private volatile Response.@Nullable Route route;

    /**
     * Creates a connection on the given event loop.
     *
     * @param pushListener receives unsolicited responses
     */
    public Connection(EventLoop loop, Request.Hello hello, Consumer<Response> pushListener) {
        this(
                task -> runOn(loop, task),
                hello,
                pushListener,
                events -> new FrameChannel(loop, events));
    }

    /**
     * Creates a connection over any channel, such as a simulated one.
     *
     * @param loopExecutor runs a task on the channel's loop, directly if the caller is already on
     *     that loop
     */
    public Connection(
            Executor loopExecutor,
            Request.Hello hello,
            Consumer<Response> pushListener,
            Function<FrameChannel.Listener, FrameChannel> channelFactory) {
        this.loopExecutor = loopExecutor;
        this.hello = hello;
        this.pushListener = pushListener;
        this.channelFactory = channelFactory;
        frameChannel = channelFactory.apply(new ChannelListener());
        conversation = new Conversation<>(hello);
    }

    /**
     * Starts connecting, and returns the response to {@link Request.Hello}.
     *
     * @param bootstrap a bootstrap with the remote address set, but no event loop or handler
     * @param tlsInitializer adds the TLS handlers, if any
     */
    public CompletableFuture<Response> open(Bootstrap bootstrap, Consumer<Channel> tlsInitializer) {
        loopExecutor.execute(
                () -> {
                    connectChannel =
                            () ->
                                    frameChannel.connect(
                                            bootstrap.clone(), tlsInitializer, frameChannel::fail);
                    if (isOpen()) {
                        connectChannel.run();
                    }
                });
        return greeting;
    }

    /**
     * Withholds the credentials and the {@link #greeting} until {@link #accept} is called. Call it
     * on the loop, before the connection is established.
     *
     * @param judge receives the node's identity, and must accept or close the connection
     */
    public void identifyFirst(Consumer<IdentifiedNode> judge) {
        handshake = new Handshake(hello, new HandshakeOwner(judge));
    }

    /**
     * Completes the handshake with the node that {@link #identifyFirst} reported. Call it on the
     * loop.
     */
    public void accept() {
        if (handshake != null && isOpen()) {
            handshake.proceed();
        }
    }

    /** Returns the node's greeting: its response to {@link Request.Hello}. */
    public CompletableFuture<Response> greeting() {
        return greeting;
    }

    /**
     * Sends a request and returns its response, without checking that the node's protocol version
     * supports the request. Call this method only after {@link #greeting()} has completed with a
     * {@link Response.Welcome}.
     */
    public CompletableFuture<Response> ask(Request request) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        loopExecutor.execute(() -> send(request, answer));
        return answer;
    }

    private void send(Request request, CompletableFuture<Response> answer) {
        if (closed.isDone()) {
            answer.completeExceptionally(closed.join());
            return;
        }
        long callId = conversation.begin(answer);
        try {
            frameChannel.send(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, callId, request));
        } catch (RuntimeException unencodable) {
            frameChannel.fail(unencodable);
        }
    }

    /**
     * Returns the protocol state. Its version does not change after the {@link Response.Welcome}.
     */
    public Conversation<?> conversation() {
        return conversation;
    }

    /** Returns the route that the node has last pushed, or null if it is too old to relay. */
    public Response.@Nullable Route route() {
        return route;
    }

    /** Runs the action when either side closes the connection, before unanswered requests fail. */
    public void onClose(Runnable action) {
        closed.thenRun(action);
    }

    public boolean isOpen() {
        return !closed.isDone();
    }

    /** Closes the connection without waiting. Requests already made are still sent. */
    public void close() {
        close(new IOException("the connection was closed"));
    }

    /** As {@link #close()}, with the reason for which the unanswered requests fail. */
    public void close(IOException reason) {
        loopExecutor.execute(
                () -> {
                    frameChannel.close();
                    end(reason);
                });
    }

    private void end(IOException reason) {
        List<CompletableFuture<Response>> answers = List.copyOf(conversation.unanswered());
        conversation.unanswered().clear();
        closed.complete(reason);
        greeting.completeExceptionally(reason);
        answers.forEach(answer -> answer.completeExceptionally(reason));
    }

    private static void runOn(EventLoop loop, Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    private final class HandshakeOwner implements Handshake.Owner {
        private final Consumer<IdentifiedNode> judge;

        HandshakeOwner(Consumer<IdentifiedNode> judge) {
            this.judge = judge;
        }

        @Override
        public void send(Request request, Consumer<Response> handler) {
            ask(request)
                    .thenAccept(handler)
                    .exceptionally(
                            failure -> {
                                frameChannel.fail(failure);
                                return null;
                            });
        }

        @Override
        public void reconnect() {
            frameChannel.close();
            frameChannel = channelFactory.apply(new ChannelListener());
            connectChannel.run();
        }

        @Override
        public void identified(IdentifiedNode node) {
            judge.accept(node);
        }

        @Override
        public void finished(Response response) {
            greeting.complete(response);
        }

        @Override
        public void failed(String reason) {
            frameChannel.fail(reason, null);
        }
    }

    private final class ChannelListener implements FrameChannel.Listener {
        @Override
        public void connected() {
            if (handshake == null) {
                send(hello, greeting);
            } else {
                handshake.connected();
            }
        }

        @Override
        public void received(ResponseFrame frame) {
            Response response = frame.response();
            CompletableFuture<Response> answer = conversation.end(frame);
            if (answer != null) {
                answer.complete(response);
            } else if (response instanceof Response.Refused refused
                    && refused.code() == ErrorCode.MALFORMED) {
                // The node could not read a call id, and is about to close the connection.
                frameChannel.fail(FailureText.of(refused), null);
            } else if (response instanceof ClusterIdentity identity) {
                if (handshake != null) {
                    handshake.pushed(identity);
                }
            } else if (response instanceof Response.Route pushedRoute) {
                route = pushedRoute;
            } else if (frame.isPush()) {
                pushListener.accept(response);
            }
        }

        @Override
        public void closed(String reason) {
            end(new IOException(reason, frameChannel.failure()));
        }
    }
}
