package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks which peers are reachable by pinging each about once a second, whether or not this node is
 * the leader. A response carries the peer's configured client address and its {@link PeerReport}.
 * Thread-safe; nothing here blocks.
 */
public final class PeerPings {
    private static final Logger LOG = LoggerFactory.getLogger(PeerPings.class);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_MILLIS = 3_000;

    /** A peer that has not responded for this long counts as unreachable. */
    static final long UNREACHABLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The prefix of the client address in a response. */
    private static final String CLIENT_PREFIX = "client=";

    /** The extra field that announces relay links. Only nodes before 0.5.0 lack it. */
    private static final int RELAY_FIELD = 14;

    static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(0).build();

    /** Also asks the peer to probe its links. */
    private static final PingRequest PING_WITH_PROBES =
            PingRequest.newBuilder().setSendTimestamp(1).build();

    /** The same from a delayed leader, whose links may be too full for probes. */
    private static final PingRequest PING_WITH_PROBES_TO_OTHERS =
            PingRequest.newBuilder().setSendTimestamp(2).build();

    /**
     * A peer's response to a ping.
     *
     * @param nanos when the response arrived, by {@link System#nanoTime}
     * @param report empty until the peer has published one
     */
    public record Reply(long nanos, String clientAddress, Optional<PeerReport> report) {}

    private final ConcurrentMap<Endpoint, Reply> replies = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private final LinkProbes probes;
    private volatile String ownClientAddress = "";
    private volatile UnknownFieldSet ownReport = UnknownFieldSet.getDefaultInstance();
    private volatile boolean isUrgent;
    private volatile boolean isRequestingProbes;

    PeerPings(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        probes = new LinkProbes(nanoTime);
    }

    public LinkProbes probes() {
        return probes;
    }

    /** Sets the client address with which this node answers pings. */
    public void advertise(String clientAddress) {
        ownClientAddress = clientAddress;
    }

    /** Sets the report with which this node answers pings. */
    public void publish(PeerReport report) {
        ownReport = report.encode();
    }

    /** Sets whether to ping several times a second, because this node's work is delayed. */
    public void setUrgent(boolean urgent) {
        isUrgent = urgent;
    }

    /** Sets whether pings ask the peers to probe their links. Such pings are urgent. */
    public void setRequestingProbes(boolean isRequesting) {
        isRequestingProbes = isRequesting;
    }

    /**
     * Returns the client address from the peer's last reply, or an empty optional if the peer does
     * not respond as a member of this cluster.
     */
    public Optional<String> replyOf(Endpoint peer) {
        return lastReply(peer).map(Reply::clientAddress);
    }

    /** Returns the peer's last response, unless the peer is unreachable. */
    public Optional<Reply> lastReply(Endpoint peer) {
        return Optional.ofNullable(replies.get(peer))
                .filter(reply -> nanoTime.getAsLong() - reply.nanos() < UNREACHABLE_AFTER_NANOS);
    }

    /** Forgets former members. */
    void retain(Collection<Endpoint> peers) {
        replies.keySet().retainAll(peers);
    }

    /**
     * Pings the peer if it has not replied within the last second, or if pings are {@linkplain
     * #setUrgent urgent}.
     */
    void ping(Endpoint peer, PeerLink link) {
        if (!link.isAccepted()) {
            replies.remove(peer);
            return;
        }
        Reply previousReply = replies.get(peer);
        if (!isUrgent
                && !isRequestingProbes
                && previousReply != null
                && nanoTime.getAsLong() - previousReply.nanos() < INTERVAL_NANOS) {
            return;
        }
        PingRequest probeRequest = isUrgent ? PING_WITH_PROBES_TO_OTHERS : PING_WITH_PROBES;
        try {
            link.call(
                    isRequestingProbes ? probeRequest : PING,
                    (answer, failure) -> {
                        if (answer instanceof ErrorResponse reply) {
                            recordReply(peer, reply);
                        }
                    },
                    TIMEOUT_MILLIS);
        } catch (RemotingException e) {
            LOG.debug("{} could not be pinged", peer, e);
        }
    }

    /** Probes the link to the peer if that is due. */
    void probe(Endpoint peer, PeerLink link) {
        boolean isLeader =
                lastReply(peer).flatMap(Reply::report).filter(PeerReport::isLeader).isPresent();
        probes.probe(peer, isLeader, link);
    }

    void recordReply(Endpoint peer, ErrorResponse reply) {
        if (reply.getErrorCode() == 0) {
            String text = reply.getErrorMsg();
            String address =
                    text.startsWith(CLIENT_PREFIX) ? text.substring(CLIENT_PREFIX.length()) : "";
            // A TCP connection proves nothing: a proxy accepts one for a node that is down.
            if (lastReply(peer).isEmpty()) {
                LOG.info("Connected to peer {}", peer);
                if (isOutdated(reply)) {
                    LOG.error("Peer {} runs a release older than 0.5.0: upgrade that node", peer);
                }
            }
            replies.put(
                    peer,
                    new Reply(
                            nanoTime.getAsLong(),
                            address,
                            PeerReport.decode(reply.getUnknownFields())));
        }
    }

    /** Whether this is a response to a ping from a node before 0.5.0. */
    static boolean isOutdated(@Nullable Object response) {
        return response instanceof ErrorResponse reply
                && reply.getErrorCode() == 0
                && !reply.getUnknownFields().hasField(RELAY_FIELD);
    }

    /** Returns this node's response to a ping. In JRaft, error code 0 means success. */
    ErrorResponse ownReply() {
        return ErrorResponse.newBuilder()
                .setErrorCode(0)
                .setErrorMsg(CLIENT_PREFIX + ownClientAddress)
                .setUnknownFields(ownReport.toBuilder().mergeVarintField(RELAY_FIELD, 1).build())
                .build();
    }

    /** Answers the pings of peers. */
    record Processor(PeerPings pings) implements RpcProcessor<Message> {
        @Override
        public void handleRequest(RpcContext context, Message request) {
            boolean sparesLeader = request.equals(PING_WITH_PROBES_TO_OTHERS);
            if (sparesLeader || request.equals(PING_WITH_PROBES)) {
                pings.probes.request(sparesLeader);
            }
            context.sendResponse(pings.ownReply());
        }

        @Override
        public String interest() {
            return PingRequest.class.getName();
        }
    }
}
