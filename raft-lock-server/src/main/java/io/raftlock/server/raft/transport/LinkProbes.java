package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tests whether this node could send entries to its peers, while a leader is looking for a
 * successor. A probe is a ping that is larger than an Ethernet packet, because a link with a wrong
 * MTU carries heartbeats and votes, but no entries. Thread-safe; nothing here blocks.
 */
public final class LinkProbes {
    private static final long DURATION_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long TIMEOUT_MILLIS = 1_000;

    private static final int PADDING_FIELD = 15;
    private static final ByteString PADDING = ByteString.copyFrom(new byte[2_048]);
    private static final PingRequest PROBE =
            PingRequest.newBuilder()
                    .setSendTimestamp(0)
                    .setUnknownFields(
                            UnknownFieldSet.newBuilder()
                                    .mergeLengthDelimitedField(PADDING_FIELD, PADDING)
                                    .build())
                    .build();

    /** When the last probe was sent, and whether the last finished one was answered. */
    private record Result(long sentNanos, boolean isAnswered) {}

    private final Map<Endpoint, Result> results = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile long endNanos;
    private volatile boolean sparesLeader;

    LinkProbes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        endNanos = nanoTime.getAsLong();
    }

    /**
     * Starts or continues probing for a few seconds.
     *
     * @param sparesLeader whether to assume that the link to the leader works. On a narrow link, a
     *     probe would delay the responses to its heartbeats, and could make it step down
     */
    void request(boolean sparesLeader) {
        this.sparesLeader = sparesLeader;
        endNanos = nanoTime.getAsLong() + DURATION_NANOS;
    }

    public boolean isProbing() {
        return nanoTime.getAsLong() - endNanos < 0;
    }

    public boolean reaches(Endpoint peer) {
        Result result = results.get(peer);
        return result != null && result.isAnswered();
    }

    /** Sends a probe if one is due. Must be called several times a second, by one thread. */
    void probe(Endpoint peer, boolean isLeader, PeerLink link) {
        Result last = results.get(peer);
        if (!isProbing()) {
            // A stalled connection stays open: the peer would not notice its end, and keep it.
            if (last != null && results.remove(peer, last) && last.isAnswered()) {
                link.close();
            }
            return;
        }
        long nowNanos = nanoTime.getAsLong();
        if (last != null && nowNanos - last.sentNanos() < INTERVAL_NANOS) {
            return;
        } else if (isLeader && sparesLeader) {
            results.putIfAbsent(peer, new Result(nowNanos - INTERVAL_NANOS, true));
            return;
        }
        results.put(peer, new Result(nowNanos, reaches(peer)));
        try {
            link.call(PROBE, (answer, failure) -> record(peer, isOk(answer)), TIMEOUT_MILLIS);
        } catch (RemotingException notSent) {
            record(peer, false);
        }
    }

    private static boolean isOk(Object answer) {
        return answer instanceof ErrorResponse reply && reply.getErrorCode() == 0;
    }

    private void record(Endpoint peer, boolean isAnswered) {
        results.computeIfPresent(peer, (same, last) -> new Result(last.sentNanos(), isAnswered));
    }
}
