package io.raftlock.server.gateway;

import io.netty.channel.EventLoopGroup;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.tls.TlsLinks;
import io.raftlock.server.wire.Sockets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Keeps asking the leader a question on a link like those of the gateways, so that the node's
 * health does not depend on whether it has callers. The question needs no rights, no log entry and
 * no state, so a stalled leader still answers it. Owned by its own thread; any thread may call the
 * public methods.
 */
public final class LeaderProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderProbe.class);

    private static final long INTERVAL_MILLIS = 500;
    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    private record Caller(String address, String certificateName, @Nullable Login login)
            implements GatewayCaller {}

    private static final Caller ANONYMOUS = new Caller("health check", "", null);

    private record Target(String leaderId, String address) {}

    private record Answer(String leaderId, long nanos) {}

    private final EventLoopGroup loops = Sockets.loops(1, "leader-probe");
    private final GatewayNode node;
    private final Connector connector;
    private Target target = new Target("", "");
    private @Nullable Link link;
    private volatile @Nullable Answer lastAnswer;

    public LeaderProbe(GatewayNode node, @Nullable TlsLinks tls) {
        this.node = node;
        connector = new Connector(loops.next(), node, tls);
    }

    public void start() {
        loops.scheduleWithFixedDelay(this::tick, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns when this leader last answered, by {@link System#nanoTime}. */
    public OptionalLong lastAnswerNanos(String leaderId) {
        Answer answer = lastAnswer;
        return answer != null && answer.leaderId().equals(leaderId)
                ? OptionalLong.of(answer.nanos())
                : OptionalLong.empty();
    }

    private void tick() {
        try {
            probe(node.leadership());
        } catch (RuntimeException failure) {
            // If the timer ended, the node would never be healthy again.
            LOG.warn("The leader could not be probed", failure);
        }
    }

    private void probe(Leadership leadership) {
        String leaderId = leadership.leaderId();
        Target current = new Target(leaderId, node.addressOfOther(leaderId));
        if (link != null && !current.equals(target)) {
            link.close();
        }
        target = current;
        if (link == null && !current.address().isEmpty()) {
            Link newLink = connector.toNode(current.address(), ANONYMOUS);
            link = newLink;
            newLink.onClose(() -> link = null);
            newLink.welcome().thenAccept(greeting -> onGreeting(newLink, leaderId, greeting));
        } else if (link != null && link.isIdle()) {
            Link asked = link;
            asked.ask(new Request.DescribeRedisPort())
                    .thenAccept(response -> onResponse(asked, leaderId, response));
        }
    }

    private void onGreeting(Link source, String leaderId, Response greeting) {
        boolean isLeader =
                greeting instanceof Response.Welcome welcome && welcome.nodeId().equals(leaderId);
        // A refusal is contact too: a full port must not take all followers out of service.
        if (isLeader || greeting instanceof Response.Refused) {
            lastAnswer = new Answer(leaderId, connector.nanoTime());
        }
        if (!isLeader) {
            source.close();
        }
    }

    private void onResponse(Link source, String leaderId, Response response) {
        if (response instanceof Response.RedisPort) {
            lastAnswer = new Answer(leaderId, connector.nanoTime());
        } else {
            // A leader that is too old for the question answers the next handshake instead.
            source.close();
        }
    }

    @Override
    public void close() {
        Sockets.stop(loops).awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
    }
}
