package io.raftlock.harness.cluster;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.raftlock.connection.FailureText;
import io.raftlock.connection.FrameChannel;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The socket of a {@link NodeConnection}. When it closes, unanswered requests fail with an {@link
 * IOException}. It also runs on the client jar of the last release, and uses little of it. Owned by
 * the event loop; any thread may call.
 */
final class Connection {
    private final EventLoop loop;
    private final Request.Hello hello;
    private final Consumer<Response> pushListener;
    private final Map<Long, CompletableFuture<Response>> unanswered = new HashMap<>();
    private final CompletableFuture<Response> greeting = new CompletableFuture<>();
    private final CompletableFuture<IOException> closed = new CompletableFuture<>();
    private final FrameChannel frames;
    private long lastCallId;

    Connection(EventLoop loop, Request.Hello hello, Consumer<Response> pushListener) {
        this.loop = loop;
        this.hello = hello;
        this.pushListener = pushListener;
        frames = new FrameChannel(loop, new Events());
    }

    /** Starts connecting, and returns the response to Hello. */
    CompletableFuture<Response> open(Bootstrap bootstrap, Consumer<Channel> tlsInitializer) {
        onLoop(() -> frames.connect(bootstrap, tlsInitializer, frames::fail));
        return greeting;
    }

    CompletableFuture<Response> ask(Request request) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        onLoop(() -> send(request, answer));
        return answer;
    }

    private void send(Request request, CompletableFuture<Response> answer) {
        if (closed.isDone()) {
            answer.completeExceptionally(closed.join());
            return;
        }
        unanswered.put(++lastCallId, answer);
        try {
            frames.send(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, lastCallId, request));
        } catch (RuntimeException unencodable) {
            end(new IOException("a request cannot be encoded", unencodable));
            frames.close();
        }
    }

    /** Runs the action when either side closes the connection, before unanswered requests fail. */
    void onClose(Runnable action) {
        closed.thenRun(action);
    }

    boolean isOpen() {
        return !closed.isDone();
    }

    /** Closes the connection without waiting. Requests already made are still sent. */
    void close() {
        onLoop(
                () -> {
                    frames.close();
                    end(new IOException("the connection was closed"));
                });
    }

    private void end(IOException failure) {
        List<CompletableFuture<Response>> answers = List.copyOf(unanswered.values());
        unanswered.clear();

        closed.complete(failure);
        greeting.completeExceptionally(failure);
        answers.forEach(answer -> answer.completeExceptionally(failure));
    }

    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    private final class Events implements FrameChannel.Listener {
        @Override
        public void connected() {
            send(hello, greeting);
        }

        @Override
        public void received(ResponseFrame frame) {
            CompletableFuture<Response> answer = unanswered.remove(frame.callId());
            if (answer != null) {
                answer.complete(frame.response());
            } else if (frame.response() instanceof Response.Refused refused
                    && refused.code() == ErrorCode.MALFORMED) {
                // The node could not read a call id, and is about to close the connection.
                frames.fail(new IOException(FailureText.of(refused)));
            } else if (frame.isPush()) {
                pushListener.accept(frame.response());
            }
        }

        @Override
        public void closed(String reason) {
            end(new IOException(reason));
        }
    }
}
