package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RemotingException;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the calls in flight to one peer, so that calls to a slow peer fail instead of filling the
 * memory. Thread-safe.
 */
final class SendWindow {
    /**
     * The limit on calls in flight. It is generous: the Raft engine has only a few append requests
     * in flight to each peer.
     */
    static final int MAX_CALLS = 1_024;

    /** The limit on unwritten bytes: a few frames of maximum length. */
    static final long MAX_BYTES = 4L * Frame.MAX_FRAME_BYTES;

    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    boolean isOpen() {
        return calls.get() < MAX_CALLS && bytes.get() < MAX_BYTES;
    }

    /**
     * Admits a call, or throws if the window is full. Concurrent callers may exceed both limits, by
     * a few frames.
     */
    void admit(int frameBytes) throws RemotingException {
        if (!isOpen()) {
            throw new RemotingException(calls + " calls, " + bytes + " bytes are in flight");
        }
        calls.incrementAndGet();
        bytes.addAndGet(frameBytes);
    }

    /** Stops counting a frame that was written or dropped. */
    void releaseBytes(int frameBytes) {
        bytes.addAndGet(-frameBytes);
    }

    void callEnded() {
        calls.decrementAndGet();
    }

    int calls() {
        return calls.get();
    }

    long bytes() {
        return bytes.get();
    }
}
