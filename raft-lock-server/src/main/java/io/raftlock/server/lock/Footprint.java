package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.RequestIds;

/**
 * An upper estimate of the state's heap usage, on a JVM with compressed references. It is derived
 * from the state and never affects how an entry is applied; the leader uses it to refuse new state.
 *
 * <p>Each size includes the entries in all indexes, assuming hash tables that have just grown. It
 * excludes users, quotas, {@link Ending}s and {@link ForcedRelease}s, which only administrators
 * add, {@link Receipts}, which have their own limit, and the spare capacity of hash tables and
 * lists that have shrunk. {@code FootprintTest} compares the estimate with the real objects.
 */
final class Footprint {
    static final int RECALL_BYTES = 112;

    /** The size of a queue without its waiters. */
    static final int QUEUE_BYTES = 376;

    private static final int CLIENT_BYTES = 456;
    private static final int SESSION_BYTES = 840;
    private static final int ANSWER_BYTES = 16;
    private static final int OUTCOME_BYTES = 32;
    private static final int DISCARDED_IDS_BYTES = 64 + RequestIds.WINDOW / Byte.SIZE;

    /** The size of an answer with its outcome in the releases before format 8. */
    private static final int UNCOMPACTED_ANSWER_BYTES = 64;

    private static final int RESULT_BYTES = 72;
    private static final int RESULT_KEY_BYTES = 36;

    private static final int LOCK_BYTES = 108;
    private static final int SHARED_LOCK_BYTES = 400;

    private static final int CLAIM_BYTES = 104;
    private static final int MODE_BYTES = 24;
    private static final int OPTIONS_BYTES = 56;
    private static final int LIST_BYTES = 48;
    private static final int CACHED_HOLD_USE_BYTES = 100;
    private static final int EXTRAS_BYTES = 56;

    private static final int HOLD_BYTES = 152;
    private static final int SHARED_HOLD_BYTES = 164;
    private static final int DEADLINE_BYTES = 72;
    private static final int HANDOVER_BYTES = 40;
    private static final int KEY_BYTES = 8;

    private static final int WAIT_BYTES = 64;
    private static final int PLACE_IN_QUEUE_BYTES = 108;
    private static final int UNTIMED_WAIT_BYTES = 152;
    private static final int MULTI_PERMIT_WAIT_BYTES = 72;
    private static final int LOCK_SET_WAIT_BYTES = 120;

    private static final int STORED_BYTES = 288;

    private static final int TREE_ENTRY_BYTES = 40;
    private static final int NAME_BYTES = 16;
    private static final int STRING_BYTES = 40;
    private static final int VALUE_BYTES = 32;

    private long bytes;
    private long storedBytes;
    private long sessionBytes;
    private long answerBytes;
    private long compactionBytes;

    long bytes() {
        return bytes;
    }

    /** Returns how much more the answers take in the releases before format 8. */
    long compactionBytes() {
        return compactionBytes;
    }

    MemoryUse parts() {
        return new MemoryUse(
                bytes - storedBytes - sessionBytes - answerBytes,
                storedBytes,
                sessionBytes,
                answerBytes);
    }

    /** Adds to the size of the locks. */
    void add(long delta) {
        bytes += delta;
    }

    void addToStored(long delta) {
        storedBytes += delta;
        bytes += delta;
    }

    void addToSessions(long delta) {
        sessionBytes += delta;
        bytes += delta;
    }

    /** Adds an answer, which is an outcome that a session keeps for retries, or removes it (-1). */
    void addAnswer(Outcome outcome, long sign) {
        int fixedBytes = ANSWER_BYTES + (AnswerList.isShared(outcome) ? 0 : OUTCOME_BYTES);
        compactionBytes += sign * (UNCOMPACTED_ANSWER_BYTES - fixedBytes);
        addToAnswers(sign * (fixedBytes + ofDetails(outcome)));
    }

    /** Adds a session's set of discarded ids, or removes it (-1). */
    void addDiscardedIds(long sign) {
        addToAnswers(sign * DISCARDED_IDS_BYTES);
    }

    private void addToAnswers(long delta) {
        answerBytes += delta;
        bytes += delta;
    }

    /** Returns the size of a client's {@link Usage} and of its entries in {@link TableShares}. */
    static long ofClient(String name) {
        return CLIENT_BYTES + ofText(name);
    }

    /** Returns the size of a session without its claims, recalls and answers. */
    static long ofSession(ClientMetadata client) {
        return SESSION_BYTES + ofText(client.name()) + ofText(client.host());
    }

    private static long ofDetails(Outcome outcome) {
        if (outcome instanceof Outcome.Transacted transacted) {
            long total = RESULT_BYTES;
            for (KeyResult.Key key : transacted.result().keys()) {
                total += RESULT_KEY_BYTES + ofValue(key.value());
            }
            return total;
        }
        return outcome instanceof Outcome.Refused refused && !refused.detail().isEmpty()
                ? ofText(refused.detail())
                : 0;
    }

    /** Returns the size of a lock without its claims and its queue. */
    static long ofLock(Lock lock) {
        return LOCK_BYTES
                + ofName(lock.name())
                + (lock.kind() == LockMode.Kind.MUTEX ? 0 : SHARED_LOCK_BYTES);
    }

    static long ofWait(Claim claim) {
        return WAIT_BYTES
                + ofClaim(claim)
                + (long) claim.lockCount() * PLACE_IN_QUEUE_BYTES
                + (claim.isUntimed() ? UNTIMED_WAIT_BYTES : 0)
                + (claim.permits() > 1 ? MULTI_PERMIT_WAIT_BYTES : 0)
                + (claim.isLockSet() ? LOCK_SET_WAIT_BYTES : 0);
    }

    static long ofHold(Grant hold) {
        LockRequest request = hold.claim().lock();
        long total = HOLD_BYTES + ofClaim(hold.claim()) + (hold.hasDeadline() ? DEADLINE_BYTES : 0);
        if (request.mode().kind() != LockMode.Kind.MUTEX) {
            total += SHARED_HOLD_BYTES + (hold.hasDeadline() ? TREE_ENTRY_BYTES : 0);
        }
        Grant replacedReservation = hold.replacedReservation();
        Bytes value = hold.value();
        return total
                + (hold.handover() == null ? 0 : HANDOVER_BYTES)
                + (value == null ? 0 : KEY_BYTES + ofValue(value))
                + (replacedReservation == null ? 0 : ofHold(replacedReservation));
    }

    /**
     * Returns the size of a claim. A single-lock claim shares the lock's name, but a lock set has
     * its own copies of the names.
     */
    private static long ofClaim(Claim claim) {
        LockRequest request = claim.lock();
        AcquireTerms options = request.terms();
        long total = CLAIM_BYTES + ofText(request.metadata());
        if (request.mode().kind() != LockMode.Kind.MUTEX) {
            total += MODE_BYTES;
        }
        if (options.minHoldMillis() != 0 || options.hasCaching() || claim.isLockSet()) {
            total += OPTIONS_BYTES;
        }
        if (!claim.extras().isEmpty() && !claim.extras().equals(ExtraTerms.MARKED)) {
            total += EXTRAS_BYTES;
        }
        if (!options.inUse().isEmpty()) {
            total += LIST_BYTES + (long) options.inUse().size() * CACHED_HOLD_USE_BYTES;
        }
        if (claim.isLockSet()) {
            total += LIST_BYTES;
            for (LockName name : request.names()) {
                total += ofName(name) + Integer.BYTES;
            }
        }
        return total;
    }

    /**
     * Returns the size of a stored entry, allowing for a second copy of its name as a table key.
     * Reservations are counted as holds instead.
     */
    static long ofStored(StoredEntry entry) {
        return entry.kind() == StoredEntry.Kind.RESERVATION
                ? 0
                : STORED_BYTES
                        + 2 * ofName(entry.name())
                        + (entry.deadlineMillis() == 0 ? 0 : TREE_ENTRY_BYTES);
    }

    private static long ofValue(Bytes value) {
        return VALUE_BYTES + ((value.length() + 7L) & -8);
    }

    private static long ofName(LockName name) {
        return NAME_BYTES + ofText(name.value());
    }

    /**
     * Returns the size of a string: one byte per character if all are in Latin-1, and two
     * otherwise, plus overhead.
     */
    private static long ofText(String text) {
        long length = text.length();
        for (int index = 0; index < text.length(); index++) {
            if (text.charAt(index) > 0xFF) {
                length *= 2;
                break;
            }
        }
        return STRING_BYTES + ((length + 7) & -8);
    }
}
