package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.MemoryUse;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.logging.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Enforces the memory limit of the replicated state by refusing commands that would grow the state
 * once it has reached the limit. The leader decides before proposing, so the limit is not part of
 * the replicated state. For use by any thread.
 */
final class MemoryGuard {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryGuard.class);

    /** An upper bound on the size of a session, or of one lock in a request, excluding strings. */
    private static final long FIXED_BYTES = 1_024;

    /**
     * Redis sessions may always use this fraction of the limit. A key outlives its session, so its
     * holder can need a new one to extend or release it.
     */
    private static final int LIMIT_PER_REDIS_RESERVE = 32;

    private final ReplicatedLog log;
    private final long limitBytes;
    private final AnswerDiscards discards;

    /** The total worst-case growth of all commands admitted since startup. */
    private final AtomicLong admittedBytes = new AtomicLong();

    /** The part of {@link #admittedBytes} whose commands have completed. */
    private final LongAdder completedBytes = new LongAdder();

    /**
     * The last observed footprint, minus {@link #completedBytes} at that time. Adding {@link
     * #admittedBytes} gives an upper bound on the state plus the commands in flight, without
     * reading the state.
     */
    private volatile long baseBytes;

    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1));

    MemoryGuard(ReplicatedLog log, long limitBytes) {
        this.log = log;
        this.limitBytes = limitBytes;
        discards = new AnswerDiscards(log, limitBytes);
    }

    /**
     * Records the state's footprint. Must be called after each change to the state, from within
     * {@link ReplicatedLog#read}.
     */
    void observe(LockStateMachine state) {
        baseBytes = state.footprintBytes() - completedBytes.sum();
        discards.observe(state);
    }

    /**
     * Passes the command to {@link ReplicatedLog#offer} if there is room for it. Otherwise the
     * command is refused or the client is told to retry, and the callback may run immediately, on
     * the calling thread. If a command with a request number is refused, the refusal is recorded in
     * the log, so that a delayed attempt cannot take effect; see {@link Refusals}.
     */
    void offer(Command command, Consumer<Verdict> callback) {
        discards.proposeIfDue();
        long bytes = maxBytesAdded(command);
        if (bytes == 0) {
            log.offer(command, callback);
            return;
        }
        switch (hasRoom() ? Decision.ADMIT : log.read(state -> decide(state, command))) {
            case ADMIT -> admit(command, bytes, callback);
            case RETRY_LATER -> callback.accept(new Verdict.Busy());
            case REFUSE -> refuse(command, callback);
        }
    }

    private enum Decision {
        ADMIT,
        /**
         * The client must retry, because whether there is room depends on the commands still in
         * flight, or on answers that are about to be discarded.
         */
        RETRY_LATER,
        REFUSE
    }

    private boolean hasRoom() {
        return baseBytes + admittedBytes.get() < limitBytes;
    }

    private Decision decide(LockStateMachine state, Command command) {
        observe(state);
        // Even when there is no room, admit a command that adds nothing to the state.
        if (hasRoom()
                || !(command.request() instanceof Request.TakeUp || state.addsState(command))) {
            return Decision.ADMIT;
        }
        if (command instanceof Command.OpenSession open
                && open.metadata().name().equals(KeyLimits.CLIENT_NAME)) {
            long reserveBytes =
                    limitBytes / LIMIT_PER_REDIS_RESERVE - state.redisSessionCount() * FIXED_BYTES;
            if (reserveBytes > 0) {
                long inFlightBytes = admittedBytes.get() - completedBytes.sum();
                return inFlightBytes < reserveBytes ? Decision.ADMIT : Decision.RETRY_LATER;
            }
        }
        return state.footprintBytes() < limitBytes || discards.isDue()
                ? Decision.RETRY_LATER
                : Decision.REFUSE;
    }

    private void admit(Command command, long bytes, Consumer<Verdict> callback) {
        admittedBytes.addAndGet(bytes);
        log.offer(
                command,
                verdict -> {
                    completedBytes.add(bytes);
                    callback.accept(verdict);
                });
    }

    private void refuse(Command command, Consumer<Verdict> callback) {
        warn();
        Request.Numbered request = command.request();
        if (request != null) {
            log.offer(Refusals.inPlaceOf(request), callback);
        } else {
            // An OpenSession can be refused directly: if another attempt does open the session,
            // that session expires without any locks.
            callback.accept(
                    new Verdict.Done(
                            new Outcome.Refused(ErrorCode.LIMIT_REACHED, RefusalText.MEMORY_FULL)));
        }
    }

    private void warn() {
        if (warnings.tryAcquire()) {
            MemoryUse use = log.read(LockStateMachine::memoryUse);
            LOG.warn(
                    "The state has reached its limit of {} MiB, so new sessions and locks are refused. Locks and waiters use {} of it, latches and semaphores {}, sessions {} and responses kept for retries {}: {}, or raise the nodes' heap or limits.state-mib",
                    limitBytes >> 20,
                    share(use.lockBytes()),
                    share(use.storedBytes()),
                    share(use.sessionBytes()),
                    share(use.answerBytes()),
                    remedy(use));
        }
    }

    private static String remedy(MemoryUse use) {
        return use.sessionBytes() + use.answerBytes() < use.lockBytes() + use.storedBytes()
                ? "free what \"raft-lock locks\" and \"raft-lock stored\" list"
                : "close sessions that \"raft-lock sessions\" lists";
    }

    private String share(long bytes) {
        return Math.round(100.0 * bytes / limitBytes) + "%";
    }

    /**
     * Returns an upper bound on how much the command grows the state, or 0 if it is always
     * admitted.
     */
    static long maxBytesAdded(Command command) {
        if (command.request() instanceof Request.Acquire acquire) {
            long bytes = bytes(acquire.lock().name()) + bytes(acquire.lock().metadata());
            List<LockName> restOfLockSet = acquire.lock().terms().others();
            for (LockName other : restOfLockSet) {
                bytes += bytes(other);
            }
            return bytes;
        }
        if (command.request() instanceof Request.Transact transact) {
            long bytes = 0;
            for (LockName name : transact.transaction().taken()) {
                bytes += bytes(name) + KeyTransaction.MAX_VALUE_BYTES;
            }
            return bytes;
        }
        if (command.request() instanceof Request.TakeUp takeUp) {
            // TakeUp acquires a detached lock and replaces its hold, so only the metadata is new.
            return bytes(takeUp.lock().metadata());
        }
        if (command.request() instanceof Request.CountDown countDown) {
            return bytes(countDown.name());
        }
        if (command.request() instanceof Request.ResizeSemaphore resize) {
            return bytes(resize.name());
        }
        if (command instanceof Command.OpenSession open) {
            return FIXED_BYTES + bytes(open.metadata().name()) + bytes(open.metadata().host());
        }
        return 0;
    }

    private static long bytes(LockName name) {
        return FIXED_BYTES + bytes(name.value());
    }

    private static long bytes(String text) {
        return (long) Character.BYTES * text.length();
    }
}
