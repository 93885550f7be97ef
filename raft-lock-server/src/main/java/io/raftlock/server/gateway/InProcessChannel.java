package io.raftlock.server.gateway;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.local.LocalAddress;
import io.netty.util.ReferenceCountUtil;
import io.raftlock.server.wire.Initializer;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * One end of a connection whose two ends share an event loop, which owns them. Netty's own {@code
 * LocalChannel} cannot share a loop with sockets on Netty 4.2.
 */
final class InProcessChannel extends AbstractChannel {
    /** The address of both ends. Connecting needs one, but does not look it up. */
    static final SocketAddress ADDRESS = new LocalAddress("gateway");

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config =
            new DefaultChannelConfig(this).setAllocator(PooledByteBufAllocator.DEFAULT);
    private final Consumer<Channel> acceptor;
    private final Queue<Object> unread = new ArrayDeque<>();

    // Any thread may ask whether a channel is open or active.
    private volatile @Nullable InProcessChannel peer;
    private volatile boolean isClosed;

    private boolean isReadRequested;

    /**
     * Creates an end that is not connected yet.
     *
     * @param acceptor sets up the other end when this one connects, before it is active
     */
    InProcessChannel(Consumer<Channel> acceptor) {
        super(null);
        this.acceptor = acceptor;
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                if (promise.setUncancellable() && ensureOpen(promise)) {
                    openOtherEnd();
                    safeSetSuccess(promise);
                    pipeline().fireChannelActive();
                }
            }
        };
    }

    private void openOtherEnd() {
        InProcessChannel other = new InProcessChannel(acceptor);
        peer = other;
        other.peer = this;
        other.pipeline().addLast(new Initializer(acceptor));
        closeWithLoop();
        other.closeFuture().addListener(closed -> eventLoop().execute(this::readToEnd));
        closeFuture().addListener(closed -> eventLoop().execute(other::readToEnd));
        eventLoop().register(other);
    }

    /** An event loop that stops closes only its sockets. */
    private void closeWithLoop() {
        SingleThreadEventLoop loop = (SingleThreadEventLoop) eventLoop();
        Runnable hook = this::closeAtOnce;
        loop.addShutdownHook(hook);
        closeFuture().addListener(closed -> loop.removeShutdownHook(hook));
    }

    private void readToEnd() {
        deliver();
        closeAtOnce();
    }

    private void closeAtOnce() {
        unsafe().close(unsafe().voidPromise());
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer outbound) throws ClosedChannelException {
        InProcessChannel other = peer;
        if (other == null || other.isClosed) {
            throw new ClosedChannelException();
        }
        // As with a socket, the reader's handlers never run inside the writer's.
        eventLoop().execute(other::deliver);
        for (Object message = outbound.current(); message != null; message = outbound.current()) {
            if (!other.isClosed) {
                other.unread.add(ReferenceCountUtil.retain(message));
            }
            outbound.remove();
        }
    }

    @Override
    protected void doBeginRead() {
        isReadRequested = true;
        if (!unread.isEmpty()) {
            eventLoop().execute(this::deliver);
        }
    }

    private void deliver() {
        if (!isReadRequested || unread.isEmpty()) {
            return;
        }
        isReadRequested = false;
        for (Object message = unread.poll(); message != null; message = unread.poll()) {
            pipeline().fireChannelRead(message);
        }
        pipeline().fireChannelReadComplete();
    }

    @Override
    protected void doClose() {
        isClosed = true;
        unread.forEach(ReferenceCountUtil::release);
        unread.clear();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("an in-process channel cannot be bound");
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SingleThreadEventLoop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isActive() {
        return !isClosed && peer != null;
    }
}
