package io.raftlock.server.net;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.log.ReplicatedLog;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Batches linearizable reads so that they share a leadership confirmation. A read joins the next
 * confirmation, never the one in flight, which may have started before the read arrived. For use by
 * any thread.
 */
final class ConfirmedReads {
    private static final int MAX_PENDING_READS = 65_536;

    /**
     * A pending read.
     *
     * @param query computes the response, or returns null if it has arranged another way to respond
     */
    record Read(ClientConnection connection, long callId, Supplier<@Nullable Response> query) {}

    private final ReplicatedLog log;
    private final Answers answers;

    // Guarded by this.
    private List<Read> pendingReads = new ArrayList<>();
    private boolean isConfirming;

    ConfirmedReads(ReplicatedLog log, Answers answers) {
        this.log = log;
        this.answers = answers;
    }

    /** Queues the read, or returns false if the queue is full. */
    boolean submit(Read read) {
        synchronized (this) {
            if (pendingReads.size() >= MAX_PENDING_READS) {
                return false;
            }
            pendingReads.add(read);
            if (isConfirming) {
                return true;
            }
            isConfirming = true;
        }
        confirmNext();
        return true;
    }

    private void confirmNext() {
        List<Read> batch;
        synchronized (this) {
            batch = pendingReads;
            pendingReads = new ArrayList<>();
            isConfirming = !batch.isEmpty();
        }
        if (!batch.isEmpty()) {
            log.confirmLeadership(
                    isConfirmed -> {
                        try {
                            answer(batch, isConfirmed);
                        } finally {
                            confirmNext();
                        }
                    });
        }
    }

    private void answer(List<Read> batch, boolean isConfirmed) {
        Set<ClientConnection> connectionsToFlush = new LinkedHashSet<>();
        for (Read read : batch) {
            Response response = isConfirmed ? read.query().get() : answers.notLeader();
            if (response != null) {
                read.connection().add(new ResponseFrame(read.callId(), response));
                connectionsToFlush.add(read.connection());
            }
        }
        connectionsToFlush.forEach(ClientConnection::flush);
    }
}
