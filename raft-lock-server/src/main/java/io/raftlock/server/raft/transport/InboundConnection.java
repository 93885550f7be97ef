package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Message;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.raftlock.server.tls.PeerCertificate;
import io.raftlock.server.wire.SocketWriter;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** One connection from a peer. Requests are read on its event loop; any thread sends responses. */
final class InboundConnection extends SimpleChannelInboundHandler<Frame> implements Connection {
    private final Channel channel;
    private final SocketWriter writer;
    private final Map<RaftMessage, RpcProcessor<Message>> processors;
    private final SenderFilter senderFilter;
    private final ConcurrentMap<String, Object> attributes = new ConcurrentHashMap<>();

    private final Introductions introductions;
    private final ReplicationTrace leaderRequests;
    private final Consumer<String> onFirstAppend;

    // Owned by the event loop.
    private boolean isIntroduced;
    private String callerIntroduction = "";
    private boolean isFromLeader;
    private @Nullable String verifiedSender;

    /** Why all requests except {@linkplain Introductions introductions} are refused, or null. */
    private @Nullable String refusalReason;

    /**
     * Creates the handler for an accepted connection.
     *
     * @param onFirstAppend called with the sender of the first append request
     */
    InboundConnection(
            Channel channel,
            SocketWriter writer,
            Map<RaftMessage, RpcProcessor<Message>> processors,
            SenderFilter senderFilter,
            Introductions introductions,
            ReplicationTrace leaderRequests,
            Consumer<String> onFirstAppend) {
        this.leaderRequests = leaderRequests;
        this.onFirstAppend = onFirstAppend;
        this.channel = channel;
        this.senderFilter = senderFilter;
        this.introductions = introductions;
        this.writer = writer;
        this.processors = processors;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Frame request) {
        InboundCall call = new InboundCall(this, request, leaderRequests);
        leaderRequests.started(request.body());
        RpcProcessor<Message> processor = processors.get(request.type());
        if (processor == null) {
            call.sendResponse(error(RaftError.ENOENT, "no processor for " + request.type()));
            return;
        }
        if (!verifySender(RaftMessage.senderOf(request.body()), call)) {
            return;
        }
        if (request.type() == RaftMessage.FORMAT_REQUEST) {
            checkIntroduction(IntroductionText.decode(request.body()));
        } else if (!isIntroduced || refusalReason != null) {
            // The reason may have passed, as when this node has just become a member. The caller
            // cannot be relied on to introduce itself again, since it is not told of the refusal.
            checkIntroduction(callerIntroduction);
        }
        if (refusalReason != null && request.type() != RaftMessage.FORMAT_REQUEST) {
            call.sendResponse(error(RaftError.EACCES, refusalReason));
            return;
        }
        if (!senderFilter.accepts(request.body())) {
            call.sendResponse(error(RaftError.EACCES, "is not a member of this cluster"));
            return;
        }
        if (!isFromLeader && request.body() instanceof AppendEntriesRequest append) {
            isFromLeader = true;
            onFirstAppend.accept(append.getServerId());
        }
        Executor executor = executorFor(request.type(), processor);
        try {
            executor.execute(() -> processor.handleRequest(call, request.body()));
        } catch (RejectedExecutionException e) {
            call.sendResponse(error(RaftError.EBUSY, "too many Raft requests"));
        }
    }

    /**
     * Returns the executor for a request. Append requests run on the event loop, which saves two
     * thread handoffs each. They take the node's write lock, which the engine also holds while it
     * connects to a peer, so the loop may be blocked until that connection attempt ends. A thread
     * that holds the write lock must therefore never wait for this loop: see the package's
     * threading rules.
     */
    private static Executor executorFor(RaftMessage type, RpcProcessor<Message> processor) {
        Executor processorExecutor = processor.executor();
        return type == RaftMessage.APPEND_ENTRIES_REQUEST || processorExecutor == null
                ? Runnable::run
                : processorExecutor;
    }

    /**
     * Returns false and closes the connection if the claimed sender's host is not in the caller's
     * certificate.
     */
    private boolean verifySender(@Nullable String sender, InboundCall call) {
        if (sender == null || sender.equals(verifiedSender)) {
            return true;
        }
        Optional<String> hostMismatch = PeerCertificate.objectionToHost(channel, hostOf(sender));
        if (hostMismatch.isPresent()) {
            call.sendResponse(error(RaftError.EACCES, hostMismatch.get()));
            CloseOnError.CONNECTION_LOG.close(channel, "it " + hostMismatch.get());
            return false;
        }
        verifiedSender = sender;
        return true;
    }

    /**
     * Extracts the host from a peer id, which is a host, a port and further numbers, separated by
     * colons.
     */
    static String hostOf(String sender) {
        boolean isIpv6 = sender.startsWith("[");
        int end = sender.indexOf(isIpv6 ? ']' : ':');
        return end < 0 ? sender : sender.substring(isIpv6 ? 1 : 0, end);
    }

    /** Accepts or refuses the caller. An acceptance lasts until its next introduction. */
    private void checkIntroduction(String introduction) {
        isIntroduced = true;
        callerIntroduction = introduction;
        refusalReason = introductions.checkCaller(introduction);
    }

    /**
     * Tells the sender that its request is still arriving. The sender cannot observe progress
     * itself once the bytes are in network buffers.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof FrameDecoder.StillReceiving && isIntroduced) {
            write(Frame.of(Frame.STILL_RECEIVING, error(RaftError.EAGAIN, "still receiving")));
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    void write(Frame answer) {
        if (channel.isActive()) {
            writer.send(answer.encode(channel.alloc()), () -> {});
        }
    }

    String remoteAddress() {
        return String.valueOf(channel.remoteAddress());
    }

    @Override
    public @Nullable Object getAttribute(String key) {
        return attributes.get(key);
    }

    @Override
    public void setAttribute(String key, Object value) {
        attributes.put(key, value);
    }

    @Override
    public @Nullable Object setAttributeIfAbsent(String key, Object value) {
        return attributes.putIfAbsent(key, value);
    }

    @Override
    public void close() {
        channel.close();
    }

    static ErrorResponse error(RaftError code, String message) {
        return ErrorResponse.newBuilder()
                .setErrorCode(code.getNumber())
                .setErrorMsg(message)
                .build();
    }
}
