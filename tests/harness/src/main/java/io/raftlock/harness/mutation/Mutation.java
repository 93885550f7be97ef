package io.raftlock.harness.mutation;

import java.util.List;

/**
 * Small sabotages that a simulation has to find, and that a cluster of processes can be run with:
 * each replaces a piece of a source file, and stands for a kind of fault that lock services have
 * had.
 */
public enum Mutation {
    REQUESTS_ARE_NOT_REMEMBERED(
            "lock/AnsweredRequests", "answers.insert(-index - 1, number, outcome);", "return;"),

    A_CANCEL_THAT_OVERTAKES_ITS_ACQUIRE_IS_FORGOTTEN(
            "lock/LockCommands",
            "if (session.requests().answerTo(cancel.acquireNumber()) == null) {",
            "if (false) {"),
    A_CANCEL_DOES_NOT_END_A_HOLD(
            "lock/LockCommands", "claims.cancelHold(position, session, hold);", ""),

    /** The grant tolerates the missing session, as the node would otherwise exit. */
    WAITS_OUTLIVE_THEIR_SESSION(
            "lock/Claims",
            "stopWaiting(session, claim); awaited",
            "session.removeWait(claim); awaited",
            "Session session = sessions.get(waiter.session()); session.removeWait(waiter);",
            """
            Session session = sessions.find(waiter.session());
            if (session == null || !session.waits().contains(waiter)) return grant;
            session.removeWait(waiter);
            """),
    AN_EXPIRY_IS_NOT_CHECKED_AGAIN(
            "lock/SessionCommands",
            "if (session == null || session.lastCommand() != expire.lastCommand()) {",
            "if (session == null) {"),
    KEEP_ALIVES_ARE_CONFIRMED_WITHOUT_A_MAJORITY(
            "session/LeaderTerm",
            "log.confirmLeadership(confirmed -> tickThread",
            "java.util.function.Consumer<Boolean> any = confirmed -> tickThread",
            "onRoundEnded(confirmed)));",
            "onRoundEnded(confirmed)); any.accept(true);"),
    AN_EXPIRY_IS_FORWARDED_TO_THE_NEXT_LEADER(
            "session/LeaderTerm",
            "log.propose(term,",
            "((io.raftlock.server.log.ReplicatedLog) log).propose("),
    A_PAUSE_COUNTS_AS_SILENCE("session/SessionTicker", "isLate ? excludedNanos : 0", "0"),

    A_NEW_LEADER_SHORTENS_SESSIONS(
            "session/LeaderTerm",
            "startTimer(session, ttlNanos, leaderNanos, leaderNanos + ttlNanos);",
            "startTimer(session, ttlNanos, leaderNanos, leaderNanos + ttlNanos / 5);"),
    THE_CLUSTER_CLOCK_STARTS_AHEAD(
            "session/ClusterClock", "Math.max(stampMillis, stoppedMillis)", "stampMillis + 5_000"),

    A_NEW_LEADER_GIVES_THE_SILENT_THEIR_WHOLE_TIME_AGAIN(
            "session/LeaderTerm", "if (session.deadlineMillis() == 0) {", "if (true) {"),
    LEASES_BEGIN_ANEW_WITH_EACH_LEADER(
            "session/ClusterClock", "Math.max(stampMillis, stoppedMillis)", "0"),
    LIFE_IS_CONFIRMED_BEFORE_THE_LOG_KNOWS(
            "session/LeaderTerm",
            "} else if (checkpoints.needsReset(session)) {",
            "} else if (false) {"),

    AN_EXPIRY_IS_NOT_BOUND_TO_ITS_GRANT(
            "lock/Lock", "grant.token() == token && grant.isExpired", "grant.isExpired"),
    A_RETRIED_RELEASE_IS_REFUSED(
            "lock/LockStateMachine",
            "if (firstAnswer != null) {",
            "if (firstAnswer != null && !(request instanceof Request.Release)) {"),

    A_SNAPSHOT_FORGETS_ANSWERS(
            "lock/Session",
            "requests = new AnsweredRequests(saved);",
            "requests = new AnsweredRequests();"),
    A_SNAPSHOT_FORGETS_WHO_WAITS(
            "lock/Locks",
            "for (Claim waiter : saved.waiters()) {",
            "for (Claim waiter : List.<Claim>of()) {"),
    A_SNAPSHOT_SEES_WHAT_COMES_AFTER_IT(
            "lock/FairQueue",
            "return current == generation ? this : new FairQueue(current, this);",
            "return this;"),
    A_SNAPSHOT_FORGETS_SILENCE("lock/Session", "deadlineMillis = saved.deadlineMillis();", ""),

    A_LATCH_OPENS_EARLY("lock/StoredCommands", "if (remaining == 0) {", "if (remaining <= 1) {"),
    A_SNAPSHOT_FORGETS_PERMITS_THAT_WERE_SET(
            "lock/LockStateMachine", "snapshot.limits().forEach(locks.limits()::put);", ""),

    A_SESSION_SURVIVES_ITS_USER(
            "lock/SessionEndings", "mark(position, userSessions,", "mark(position, List.of(),"),
    AN_ENDING_SESSION_IS_RENEWED(
            "net/Answers", "isEnding = state.isEnding(session);", "isEnding = false;"),
    AN_OPERATOR_ENDS_A_SESSION_AT_ONCE(
            "net/AdministrativeRequests", "end.graceMillis() <= 0 &&", "true ||"),
    NO_LEADER_STARTS_A_DEADLINE("session/SessionTicker", "leaderTerm.startDeadlines();", ""),
    A_SESSION_OPENS_AFTER_ITS_USER_IS_GONE(
            "lock/SessionCommands", "if (access.find(open.user()) == null) {", "if (false) {"),

    A_RESTORED_CLUSTER_SERVES_AT_ONCE(
            "backup/FirstState", "epochBase, graceMillis,", "epochBase, 0,"),
    TOKENS_AFTER_A_RESTORE_START_ABOVE_THE_COPY(
            "backup/FirstState",
            "return Math.max(Math.max(issued, boundFromCopy), above.orElse(0));",
            "return highestToken;"),

    A_WAITER_GETS_THE_POSITION_OF_ITS_GRANT(
            "lock/Claims", "waiter.ticket() == 0 ? tokenAt(position)", "true ? tokenAt(position)"),
    A_WAITER_GETS_THE_LAST_TOKEN_PLUS_ONE(
            "lock/Claims", "Math.max(waiter.ticket(),", "Math.max(0,"),
    A_TICKET_IGNORES_THE_FLOOR("lock/Claims", "locks.get(waiter.name()).floor() + 1", "0"),
    THE_FLOOR_IGNORES_SPARE_TOKENS(
            "lock/Lock", "Math.max(floor, grant.lastToken())", "Math.max(floor, grant.token())"),
    A_SNAPSHOT_FORGETS_THE_FLOOR("lock/Locks", ".withFloor(saved.floor())", ""),
    A_LOCK_IS_HANDED_OVER_BELOW_THE_FLOOR(
            "lock/Tickets", "next.ticket() > lock.floor()", "next.ticket() != 0"),
    A_LOCK_IS_HANDED_OVER_WITHOUT_A_RELEASE(
            "lock/Tickets",
            "|| !isReleased.test(hold.claim())",
            "",
            "&& isReleased.test(waiter)",
            "&& waiter.equals(lock.head())"),
    A_HAND_OVER_SKIPS_A_WAITER_WITHOUT_A_TICKET(
            "lock/Tickets",
            "waiter -> waiter.ticket() > lock.floor()",
            "waiter -> waiter.ticket() == 0 || waiter.ticket() > lock.floor()"),
    A_WAITERS_RELEASE_IS_REFUSED("lock/LockCommands", "if (waiter == null) {", "if (true) {"),
    A_QUERY_OVERTAKES_A_HAND_OVER(
            "net/EarlyGrants", "awaitsRelease(name, arrivalNanos))", "false)"),
    A_NEW_LEADER_VOUCHES_FOR_A_HOLDER_THAT_HAS_NOT_CAUGHT_UP(
            "net/EarlyGrants", "!sessions.isCaughtUp(hold.claim().session())", "false"),
    A_SESSION_CATCHES_UP_BEFORE_ITS_RELEASES(
            "client/internal/request/RequestSender",
            "session != null && resentReleases.isEmpty()",
            "true"),
    A_PROVISIONAL_HOLD_IS_EXTENDED(
            "client/internal/session/ClientSession",
            "holds.provisional().defer(hold, () -> extend(call))",
            "false"),
    A_PROVISIONAL_HOLD_IS_DETACHED(
            "client/internal/session/ClientSession",
            "holds.provisional().deferDetach(call.hold(), () -> release(call))",
            "false"),
    AN_EARLY_GRANT_RENEWS_THE_LEASE(
            "client/internal/session/SessionUpdates",
            "AcquireCall call = callToGrant(early.number());",
            "session.confirm(loop.nanoTime()); AcquireCall call = callToGrant(early.number());"),

    A_KEEP_ALIVE_DOES_NOT_TELL_OF_A_GRANT(
            "lock/LockStateMachine", "return hold == null ?", "return true ?"),

    A_READER_OVERTAKES_A_WAITING_WRITER("lock/Lock", "(waiterCount() == 0 ||", "(true ||"),
    AN_UPGRADE_IS_GRANTED_BESIDE_A_READER(
            "lock/Lock", "holds.permits() - ownPermits", "(ownPermits > 0 ? 0 : holds.permits())"),
    TWO_READERS_WAIT_TO_UPGRADE(
            "lock/Lock", "isUpgrade(claim) ? ErrorCode.UPGRADE_NOT_ALLOWED : null", "null"),

    A_SEMAPHORE_GRANTS_A_PERMIT_TOO_MANY(
            "lock/Lock",
            "<= holds.limit();",
            "<= holds.limit() + (mode.kind() == LockMode.Kind.SEMAPHORE ? 1 : 0);"),
    A_RELEASE_GIVES_BACK_ONE_PERMIT_OF_SEVERAL(
            "lock/SharedHolds",
            "holds.permits -= permits(ended);",
            "holds.permits -= permits(ended) == LockMode.MAX_PERMITS ? permits(ended) : 1;"),
    A_SNAPSHOT_HAS_ONE_HOLD_OF_EACH_LOCK(
            "lock/Locks",
            "for (Grant hold : saved.holds()) {",
            "for (Grant hold : saved.holds().stream().limit(1).toList()) {"),

    A_RETRIED_EXTENSION_EXTENDS_AGAIN(
            "lock/LockStateMachine",
            "if (firstAnswer != null) {",
            "if (firstAnswer != null && !(request instanceof Request.ExtendHold)) {"),
    A_HOLD_IS_EXTENDED_AFTER_ITS_END(
            "lock/LockCommands",
            "extend.token()); if (hold == null || hold.isExpired(clockMillis)) {",
            "extend.token()); if (hold == null) {"),

    A_SET_IS_GRANTED_THOUGH_ONE_OF_ITS_LOCKS_IS_TAKEN(
            "lock/Locks", "!isNextElsewhere(next, current.name())", "false"),

    /** Gives a lock two holders while the state stays consistent, so no node notices and exits. */
    A_SET_OMITS_ITS_LAST_LOCK(
            "lock/Claim",
            "return lock.names();",
            "return lock.names().subList(0, Math.max(1, lock.names().size() - 1));"),
    A_RELEASE_FREES_ONE_LOCK_OF_A_SET(
            "lock/Locks",
            "holdEnded(ended); for (LockName name : claim.names()) {",
            "holdEnded(ended); for (LockName name : List.of(claim.name())) {"),

    A_SHORTEST_HOLD_ENDS_WITH_ITS_SESSION(
            "lock/Claims",
            "for (Claim claim : session.holds()) { endHold(position, session, claim, cause);",
            "for (Claim claim : session.holds()) { stopHolding(position, session, claim);"),
    A_DETACHED_HOLD_ENDS_AT_ONCE(
            "lock/ReservationCommands", "clockMillis + reservedMillis)", "clockMillis + 1)"),
    A_DETACHED_HOLD_IS_TAKEN_UP_AFTER_ITS_TIME(
            "lock/ReservationCommands", "|| reservation.isExpired(claims.clockMillis())", ""),

    SPARE_TOKENS_OUTLIVE_A_HOLD_THAT_ENDED_IN_THE_ENTRY(
            "lock/Recalls", "null : lock.grantOf(claim)", "null : lock.oldestGrant()"),
    SPARE_TOKENS_OVERLAP_THE_COMMANDS_OF_THE_ENTRY(
            "lock/LockStateMachine", " + outcomes.size();", " + 1;"),
    A_LOCK_IS_CACHED_THOUGH_OTHERS_WAIT("lock/Recalls", " && !claim.isProxy()", " && false"),
    A_SET_RECALLS_ONE_OF_ITS_LOCKS(
            "lock/Recalls", "name : names)", "name : names.stream().limit(1).toList())"),
    A_SNAPSHOT_FORGETS_RECALLS("lock/Session", "saved.recalls().forEach(recalls::put);", ""),
    A_KEEP_ALIVE_DOES_NOT_REPEAT_A_RECALL(
            "lock/LockStateMachine",
            "session.recalls().forKeepAlive(pageSelector, pageSize)",
            "List.of()"),
    A_FORCED_RELEASE_ENDS_A_CACHED_HOLD("lock/Recalls", "!hold.isCached() && ", ""),
    AN_EXTENSION_OUTLASTS_A_FORCED_RELEASE(
            "lock/LockCommands", "forced.deadlineMillis()", "Long.MAX_VALUE"),
    A_QUOTA_COUNTS_WAITS_THAT_HAVE_ENDED(
            "lock/Session", "usage.add(Quota.Resource.WAITERS, -claim.lockCount());", ""),

    // The client.

    A_LEASE_IS_COUNTED_FROM_THE_ANSWER(
            "client/internal/session/Lease",
            "long newEndNanos = avoidSentinel(sentNanos",
            "long newEndNanos = avoidSentinel(nowNanos"),
    A_MAX_HOLD_IS_COUNTED_FROM_THE_ANSWER(
            "client/internal/session/SessionHolds", "call.firstSentNanos()", "loop.nanoTime()"),
    AN_EXTENSION_SHORTENS_A_HOLD_ONLY_WHEN_IT_IS_ANSWERED(
            "client/internal/request/ExtendCall", "hold.setDeadline(earliest)", "false"),
    AN_ACQUIRE_THAT_WAS_GIVEN_UP_IS_NOT_CANCELLED(
            "client/internal/session/SessionAcquires", "sender.submitUrgent(cancel);", ""),
    A_RETRY_HAS_A_NEW_NUMBER(
            "client/internal/request/RequestSender",
            "unanswered().forEach(this::send);",
            "for (NumberedRequest open : unanswered()) {"
                    + " inFlight[slot(open.number())] = null; sendFirst(open); }"),
    AN_UPGRADE_SURVIVES_ITS_READ_HOLD(
            "client/internal/session/SessionAcquires",
            "if (read == null || read.isHeld()) {",
            "if (true) {",
            "return call.readHold() == null && mayResubmit(call);",
            "return mayResubmit(call);"),
    A_REFUSAL_THAT_OVERTAKES_A_RELEASE_IS_BELIEVED(
            "client/internal/session/SessionAcquires",
            "&& mayHaveOvertakenRelease(call)",
            "&& false"),
    A_QUERY_OVERTAKES_A_RELEASE(
            "client/internal/calls/Queries",
            "router.keeper().asyncReleases().afterOutstanding(call, () -> router.keeper().describe(call))",
            "router.keeper().describe(call)"),
    A_SPARE_TOKEN_IS_USED_TWICE("client/internal/hold/SpareTokens", "next++", "next"),
    A_RECALL_THAT_OVERTAKES_ITS_GRANT_IS_FORGOTTEN(
            "client/internal/session/SessionUpdates",
            "call.recalledEarly(new AcquireCall.EarlyRecall(recall, sinceNanos));",
            ""),

    /** A recall is forgotten if it finds the lock in use. */
    A_CACHED_LOCK_IS_TAKEN_AFTER_ITS_RECALL(
            "client/internal/session/SessionHolds",
            "long sinceNanos) {",
            "long sinceNanos) { if (cache.uses().stream().anyMatch(use -> use.number() == recall.number())) return;"),

    THE_CLUSTER_ID_IS_NOT_CHECKED(
            "connection/ClusterPin", "differ(pinned.id(), cluster.id()) ||", ""),

    A_LOCK_IS_HANDED_OFF_BEYOND_ITS_LIMIT(
            "client/internal/base/HandOffLimit", "turns < maxTurns", "turns <= maxTurns"),
    A_LOCK_IS_HANDED_OFF_WITHOUT_A_CONFIRMED_LEASE(
            "client/internal/session/LocalQueues", "cache.isSessionSuspect(now) ||", ""),

    /** Several classes keep a take within the lease, and all have to fail. */
    A_CACHED_LOCK_IS_TAKEN_AFTER_THE_LEASE(
            new SourceChange("client/internal/session/ClientSession", "cache().evictAll();", ""),
            new SourceChange(
                    "client/internal/calls/AcquireRouter",
                    "return currentSession == null ? null : currentSession.cache().take(call);",
                    """
                    if (currentSession != null) sessions.add(currentSession);
                    return sessions.stream().map(each -> each.cache().take(call))
                            .filter(hold -> hold != null).findFirst().orElse(null);
                    }
                    final java.util.Set<ClientSession> sessions =
                            new java.util.concurrent.CopyOnWriteArraySet<>();
                    {
                    """),
            new SourceChange(
                    "client/internal/session/LockCache",
                    "session.suspectInNanos(now) == 0",
                    "false"),
            new SourceChange(
                    "client/internal/hold/Hold",
                    "return lender.isLeaseLive(now) ?",
                    "return cached != null || lender.isLeaseLive(now) ?"));

    @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list of immutable records.
    private final List<SourceChange> changes;

    /** See {@link SourceChange}. */
    Mutation(String file, String... replacements) {
        this(new SourceChange(file, replacements));
    }

    Mutation(SourceChange... changes) {
        this.changes = List.of(changes);
    }

    public List<SourceChange> changes() {
        return changes;
    }
}
