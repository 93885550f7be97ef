package io.raftlock.chaos.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HoldRecord;

import java.util.List;

/**
 * An event of a run. All times are nanoseconds of the machine's monotonic clock, which all
 * processes share even if a fault changes their own clocks.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "event")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Event.Invoked.class, name = "invoked"),
    @JsonSubTypes.Type(value = Event.Returned.class, name = "returned"),
    @JsonSubTypes.Type(value = Event.Believed.class, name = "believed"),
    @JsonSubTypes.Type(value = Event.SessionSeen.class, name = "session"),
    @JsonSubTypes.Type(value = Event.ClientStarted.class, name = "client-started"),
    @JsonSubTypes.Type(value = Event.ClientEnded.class, name = "client-ended"),
    @JsonSubTypes.Type(value = Event.Stored.class, name = "stored"),
    @JsonSubTypes.Type(value = Event.NodeStarted.class, name = "node-started"),
    @JsonSubTypes.Type(value = Event.NodeEnded.class, name = "node-ended"),
    @JsonSubTypes.Type(value = Event.NodeSeen.class, name = "node-seen"),
    @JsonSubTypes.Type(value = Event.HealthSeen.class, name = "health-seen"),
    @JsonSubTypes.Type(value = Event.HistoryRead.class, name = "history-read"),
    @JsonSubTypes.Type(value = Event.MemberChange.class, name = "member-change"),
    @JsonSubTypes.Type(value = Event.FaultBegan.class, name = "fault-began"),
    @JsonSubTypes.Type(value = Event.FaultEnded.class, name = "fault-ended"),
    @JsonSubTypes.Type(value = Event.PhaseBegan.class, name = "phase"),
    @JsonSubTypes.Type(value = Event.MachineStalled.class, name = "machine-stalled"),
    @JsonSubTypes.Type(value = Event.Noted.class, name = "noted")
})
public sealed interface Event {
    /** Separates the names of locks that a call acquires together. */
    String BETWEEN_NAMES = ", ";

    long atNanos();

    /** The kinds of calls. */
    enum Action {
        /** Waits for the lock without a limit. */
        LOCK,
        /** Acquires the lock only if it is free. */
        TRY_LOCK,
        /** Waits for the lock with a limit. */
        TIMED_LOCK,
        /** Reenters a lock that the same owner holds, which sends no request. */
        REENTER,
        RELEASE,
        /** Releases a lock without waiting for the cluster, so that it takes effect later. */
        ASYNC_RELEASE,
        /**
         * Acquires a lock that may stay with the client. Carries no id, and may send no request.
         */
        CACHED_LOCK,
        /** The same, but may wait in the client, within the limits of {@link HandOffLimits}. */
        HAND_OFF_LOCK,
        /** Releases such a lock, which may send no request either. */
        CACHED_RELEASE,
        /** Ends a hold, and leaves the lock taken for a while. */
        DETACH,
        /** Takes up a hold that was detached. */
        TAKE_UP,
        /** Counts a latch down by one. */
        COUNT_DOWN,
        /** Waits until a latch is open. */
        AWAIT,
        /** Sets the number of permits of a semaphore. */
        RESIZE,
        /** Retries a request under the same number, at any node. */
        RETRY,
        /** Sets a key over the Redis port if its name is free. The value is the id of the call. */
        SET_KEY,
        /** The same, but waits in the lock's queue with a limit, and returns the token. */
        ACQUIRE_KEY,
        /** Extends a key if it has a certain value. */
        EXTEND_KEY,
        /** Deletes a key if it has a certain value. */
        DELETE_KEY,
        /** Reads the value of a key. */
        GET_KEY,
        /** Reads the token of a key if it has a certain value. */
        GET_TOKEN,
        /** Releases a hold of another client by force. The reason is the id of the call. */
        FORCE_RELEASE,
        /** Sets or removes a quota for the prefix that the call has as its lock. */
        SET_QUOTA
    }

    /** The results of calls. */
    enum Result {
        /** The call succeeded. */
        OK,
        /**
         * The call certainly had no lasting effect: the lock was taken, or the wait was abandoned.
         */
        FAIL,
        /** The result is unknown. The call may have had an effect, or may have one later. */
        INFO
    }

    /**
     * A client is about to make a call. Every acquire carries the id of its call as metadata, which
     * connects commands in the log with calls.
     *
     * @param call id of the call, unique in the run
     * @param client name of the client's current life, which is also the client name of its
     *     sessions
     * @param actor number of the client's thread, which makes one call at a time
     * @param lock the names of a set are separated by {@link #BETWEEN_NAMES}
     * @param token of the hold to release, reenter, detach, take up or force; the new number of
     *     permits of a RESIZE; the value that a Redis command compares; the limit of a SET_QUOTA;
     *     else 0
     */
    record Invoked(
            long atNanos,
            long call,
            String client,
            int actor,
            Action action,
            String lock,
            long token)
            implements Event {}

    /**
     * A call has returned.
     *
     * @param token that was granted; what remains of the count after a COUNT_DOWN; the value that a
     *     GET_KEY read; or 0
     * @param detail description for reports
     */
    record Returned(long atNanos, long call, Result result, long token, String detail)
            implements Event {
        /** Detail of a call whose client was closed before it returned. */
        public static final String CLOSED = "closed";

        /** Detail of a Redis command whose condition was not met. */
        public static final String DECLINED = "nil or 0";

        /** What a GET_KEY reads if the name is held, and is not a key. */
        public static final long OTHER_HOLDER = -1;
    }

    /**
     * A client has checked, released or lost a hold.
     *
     * @param call id of the acquire
     * @param atNanos the last time at which the client's guard confirmed the hold, read before the
     *     guard was asked. If it never did, the time at which the acquire returned
     * @param over whether the hold has ended. Otherwise another event for this call follows
     * @param lost whether the client lost the lock instead of releasing it
     */
    record Believed(long atNanos, long call, boolean over, boolean lost) implements Event {}

    /**
     * The session of a client has changed its state.
     *
     * @param state OPEN with the session's id when it is first known; then SUSPECT, RECOVERED, LOST
     * @param session id, or 0
     */
    record SessionSeen(long atNanos, String client, String state, long session, String detail)
            implements Event {}

    /**
     * A client's process has started.
     *
     * @param process name of the host. Unlike the client's name it stays the same after restarts
     */
    record ClientStarted(long atNanos, String process, String client, String workload, long pid)
            implements Event {}

    record ClientEnded(long atNanos, String process, String client, int exitCode)
            implements Event {}

    /** The kinds of requests to the store. */
    enum StoreAction {
        READ,
        WRITE
    }

    /**
     * The store has answered a request. It keeps a set for each lock. Each version adds one element
     * to an earlier version.
     *
     * @param element to add, which is the id of the acquire, or 0 for a read
     * @param version that was read or written, or 0 if the token was refused
     * @param basedOn version that the client had read before, or 0 for a read
     */
    record Stored(
            long atNanos,
            String client,
            String lock,
            StoreAction action,
            long token,
            long element,
            long version,
            long basedOn,
            boolean guarded)
            implements Event {}

    /** A node's process has started. A restarted node keeps its name. */
    record NodeStarted(long atNanos, String node, int life, long pid) implements Event {}

    /**
     * A node's process has ended.
     *
     * @param wanted whether the run ended it, or made it exit by a fault
     */
    record NodeEnded(long atNanos, String node, int life, int exitCode, boolean wanted)
            implements Event {}

    /** The status that a node reported. */
    record NodeSeen(
            long atNanos,
            String node,
            String role,
            long term,
            String leader,
            long appliedIndex,
            String digest,
            int sessions,
            int holds,
            int waiters)
            implements Event {}

    /** Whether a node's health page and its metric said that the cluster can grant locks. */
    record HealthSeen(long atNanos, String node, boolean byPage, boolean byMetric)
            implements Event {}

    /**
     * A page of a node's own lock history, read at the end of the run.
     *
     * @param epochMillis the machine's wall clock, which no fault changes
     * @param position of the last entry that the node had applied
     */
    record HistoryRead(
            long atNanos,
            long epochMillis,
            String node,
            long position,
            List<PastHold> holds,
            List<HistoryGap> gaps)
            implements Event {}

    /** What the checks need of a {@link HoldRecord}. */
    record PastHold(
            HoldRecord.Id id,
            String lock,
            long token,
            long session,
            HoldRecord.Outcome outcome,
            long beganMillis,
            long endedMillis,
            boolean estimated) {
        public static PastHold of(HoldRecord hold) {
            return new PastHold(
                    hold.id(),
                    hold.name().value(),
                    hold.token(),
                    hold.session().value(),
                    hold.outcome(),
                    hold.beganMillis(),
                    hold.endedMillis(),
                    hold.isEstimated());
        }
    }

    /** The changes of the cluster's members. */
    enum Membership {
        ADD,
        REMOVE,
        /** The node keeps its name and addresses, and has a new disk. */
        REPLACE
    }

    /** The stages of a change of members. */
    enum Stage {
        /** The harness is about to ask the cluster for the change. */
        REQUESTED,
        REFUSED,
        ACCEPTED,
        /** All members vote. */
        COMPLETE
    }

    /**
     * The cluster has been asked for a change of its members, or has answered.
     *
     * @param detail description for reports
     */
    record MemberChange(long atNanos, String node, Membership change, Stage stage, String detail)
            implements Event {}

    /**
     * A fault has begun.
     *
     * @param step of the schedule, from 0
     * @param kind name of the kind in the schedule
     * @param targets names of the hosts that it affects
     * @param leader name of the current leader, or empty
     */
    record FaultBegan(long atNanos, int step, String kind, String targets, String leader, long term)
            implements Event {}

    /**
     * A fault has ended.
     *
     * @param proof evidence of its effect, or empty
     */
    record FaultEnded(long atNanos, int step, String kind, String proof) implements Event {}

    /** The next phase of the run has begun. */
    record PhaseBegan(long atNanos, Phase phase) implements Event {}

    /** The phases of a run, in order. */
    enum Phase {
        START,
        BASELINE,
        FAULTS,
        RECOVERY,
        FINAL,
        STOP
    }

    /** The parts of the machine that can stall. */
    enum Part {
        /** Threads are not scheduled. */
        PROCESSORS,
        /** Syncs to disk do not return. */
        DISK
    }

    /**
     * The machine has stalled, which no fault of the run can cause.
     *
     * @param atNanos when the stall began
     * @param nanos how long it lasted
     */
    record MachineStalled(long atNanos, Part what, long nanos) implements Event {}

    /**
     * Any other event that is relevant to checks or readers of the report.
     *
     * @param kind a short word, such as watchdog or setup
     */
    record Noted(long atNanos, String kind, String where, String text) implements Event {
        /** Kind of the events that report a node's start with an empty disk. */
        public static final String EMPTY_DISK = "empty-disk";

        /**
         * Kind of the events that report that such a node refused to start, with its last log line.
         */
        public static final String REFUSED = "refused";

        /** Kind of the events that report each second in which the machine is overloaded. */
        public static final String OVERLOAD = "overload";

        /** Kind of the event that reports that the nodes demand TLS and credentials. */
        public static final String SECURED = "secured";

        /** Kind of the events that list the only nodes that a client's host reaches. */
        public static final String REACH = "reach";
    }
}
