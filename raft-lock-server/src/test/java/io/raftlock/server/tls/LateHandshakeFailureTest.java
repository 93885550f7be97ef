package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.raftlock.tls.Identity;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.TlsClient;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import javax.net.ssl.SSLException;

/** A connection may close while another thread checks the peer's certificate. */
class LateHandshakeFailureTest {
    private static final int MAX_TASKS = 10;

    private final Instant from = Instant.now().minusSeconds(3_600);
    private final Instant until = from.plus(Duration.ofDays(1));
    private final Identity stranger =
            TrialAuthority.create(from, until).node("n1", List.of("localhost"), from, until);
    private final TlsClient tls =
            new TlsClient(PeerTrust.of(TrialAuthority.create(from, until).own().chain()), null);

    @Test
    void aCertificateThatIsRefusedAfterTheCloseLeavesNoUnhandledException() throws SSLException {
        int tasks = 0;
        while (tasks < MAX_TASKS && closeAfter(tasks)) {
            tasks++;
        }

        assertThat(tasks).as("tasks of a handshake").isBetween(1, MAX_TASKS - 1);
    }

    /** Closes a connection after so many handshake tasks; returns false if there are no more. */
    private boolean closeAfter(int taskCount) throws SSLException {
        Queue<Runnable> tasks = new ArrayDeque<>();
        SslHandler handler =
                tls.handler(ByteBufAllocator.DEFAULT, "localhost", 7, tasks::add, Duration.ZERO);
        EmbeddedChannel client = new EmbeddedChannel(handler, new IgnoreFailures());
        EmbeddedChannel server =
                new EmbeddedChannel(
                        SslContextBuilder.forServer(stranger.key(), stranger.chain())
                                .build()
                                .newHandler(ByteBufAllocator.DEFAULT),
                        new IgnoreFailures());
        deliver(client, server);
        deliver(server, client);
        for (int i = 0; i < taskCount && !tasks.isEmpty(); i++) {
            tasks.remove().run();
            client.runPendingTasks();
        }
        boolean hasMoreTasks = !tasks.isEmpty();

        client.unsafe().close(client.voidPromise());
        client.runPendingTasks();
        List.copyOf(tasks).forEach(Runnable::run);
        client.runPendingTasks();

        assertThatCode(client::finishAndReleaseAll).doesNotThrowAnyException();
        server.finishAndReleaseAll();
        return hasMoreTasks;
    }

    private static void deliver(EmbeddedChannel sender, EmbeddedChannel receiver) {
        while (!sender.outboundMessages().isEmpty()) {
            receiver.writeInbound(sender.<Object>readOutbound());
        }
    }

    /** Stands for the handlers that take failures while the connection is open. */
    private static final class IgnoreFailures extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {}
    }
}
