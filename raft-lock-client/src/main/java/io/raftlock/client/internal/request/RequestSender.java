package io.raftlock.client.internal.request;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.connection.RequestWindow;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Numbers the requests of one session, sends them, and repeats them under the same number until
 * they are answered. Owned by the loop.
 *
 * <p>The cluster keeps each answer until the client acknowledges it, and limits how many it keeps.
 * The request numbers in flight are therefore limited to a sliding window, with one <i>slot</i> per
 * number. Acquires may fill only part of the window, which leaves room for all other requests.
 * Requests other than acquires are called <i>urgent</i>, and are sent first. A {@link
 * RequestWindow} limits the bytes in flight.
 */
public final class RequestSender {
    private static final int SLOTS = ProtocolLimits.MAX_UNANSWERED_REQUESTS;
    private static final int MAX_ACQUIRES_IN_FLIGHT = SLOTS / 2;
    private static final int MAX_IN_FLIGHT = SLOTS - 192;
    private static final long FIRST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_DOUBLINGS = 6;

    /**
     * How long to wait for a response before resending the request. This is longer than the time
     * after which the link prefers another node to a silent one.
     */
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Loop loop;
    private final LeaderLink link;
    private final RandomGenerator random;

    /** The requests in flight, indexed by request number modulo the length. */
    private final @Nullable NumberedRequest[] inFlight = new NumberedRequest[SLOTS];

    /** Acquires that have not been sent. */
    private final SequencedSet<AcquireCall> unsentAcquires = new LinkedHashSet<>();

    /** All other requests that have not been sent, such as releases and cancels. */
    private final ArrayDeque<NumberedRequest> unsentUrgent = new ArrayDeque<>();

    /** Numbered requests that wait for room in the window, in order. */
    private final SequencedSet<NumberedRequest> heldBack = new LinkedHashSet<>();

    private RequestWindow window;

    private final ReleasePacing pacing = new ReleasePacing();

    /**
     * The timer that sends a release delayed by {@link ReleasePacing}, unless another request
     * flushes the release first.
     */
    private Loop.Timer lingerTimer = Loop.Timer.NONE;

    private long lastNumber;

    /**
     * The number up to which no request still needs a response. Each request carries this number as
     * an acknowledgment.
     */
    private long answeredUpTo;

    /** The session that the connection is attached to, or null. */
    private @Nullable SessionId session;

    /**
     * How many times a connection has been attached to the session. Attaching resends all requests,
     * which makes earlier delayed retries obsolete.
     */
    private long attachCount;

    private boolean isOverdueCheckScheduled;

    /** The releases that an earlier leader may have acted on, and that are still unanswered. */
    private final Set<NumberedRequest> resentReleases = new HashSet<>();

    private Runnable onCaughtUp = () -> {};

    /** The highest term in which the session has been attached. */
    private long highestTerm;

    /**
     * Creates a sender, which sends nothing until {@link #attached} is called.
     *
     * @param lastUsedNumber the highest request number already used; numbering continues after it
     */
    public RequestSender(Loop loop, LeaderLink link, RandomGenerator random, long lastUsedNumber) {
        this.loop = loop;
        this.link = link;
        this.random = random;
        lastNumber = lastUsedNumber;
        answeredUpTo = lastUsedNumber;
        window = link.newWindow();
    }

    /** Returns the highest number that was used so far. */
    public long lastNumber() {
        return lastNumber;
    }

    /**
     * Sends all pending requests once a connection is attached to the session.
     *
     * @param caughtUp runs if the session is not {@linkplain #isCaughtUp caught up} now, and
     *     becomes so
     */
    public void attached(SessionId sessionId, Runnable caughtUp) {
        onCaughtUp = caughtUp;
        highestTerm = Math.max(highestTerm, link.term());
        unanswered().stream().filter(ReleaseCall.class::isInstance).forEach(resentReleases::add);
        session = sessionId;
        attachCount++;
        window = link.newWindow();
        heldBack.clear();
        unanswered().forEach(this::send);
        flushUnsent();
    }

    /** Stops sending because the connection is lost, along with all responses in transit. */
    public void detached() {
        session = null;
    }

    public boolean isAttached() {
        return session != null;
    }

    /** See {@link Request.KeepAlive#isCaughtUp}. */
    public boolean isCaughtUp() {
        return session != null && resentReleases.isEmpty();
    }

    /** Whether the connection leads to a leader that the session knows to have been replaced. */
    public boolean isAtDeposedLeader() {
        return link.term() < highestTerm;
    }

    public void submit(AcquireCall call) {
        if (pacing.awaitsAcquire()) {
            pacing.recordAcquire(loop.nanoTime());
        }
        if (unsentUrgent.isEmpty() && unsentAcquires.isEmpty() && hasRoomForAcquire()) {
            sendFirst(call);
        } else {
            unsentAcquires.add(call);
            flushUnsent();
        }
    }

    /** Sends a request other than an acquire, ahead of any unsent acquires. */
    public void submitUrgent(NumberedRequest request) {
        unsentUrgent.add(request);
        flushUnsent();
    }

    /** As {@link #submitUrgent}, but may delay the release briefly; see {@link ReleasePacing}. */
    public void submitAsync(ReleaseCall release) {
        unsentUrgent.add(release);
        if (pacing.recordRelease(loop.nanoTime())) {
            lingerTimer = loop.schedule(this::flushUnsent, ReleasePacing.LINGER_NANOS);
        } else {
            flushUnsent();
        }
    }

    /**
     * Tells the cluster that a recalled cached lock is still in use. The message is neither
     * numbered nor retried, because the cluster repeats its recall.
     */
    public void reportInUse(LockName name) {
        if (session != null) {
            link.send(new Request.InUse(session, name), (response, sentNanos) -> {});
        }
    }

    /** Removes a call that has not been sent. */
    public void withdraw(AcquireCall call) {
        unsentAcquires.remove(call);
    }

    /** Removes a command that has not been sent, and returns whether it was still queued. */
    public boolean withdrawUrgent(CommandCall call) {
        return unsentUrgent.remove(call);
    }

    /** Frees the slot of a request that has its response or no longer needs one. */
    public void settle(NumberedRequest request) {
        if (request.isAnswered()) {
            return;
        }
        request.markAnswered();
        inFlight[slot(request.number())] = null;
        while (answeredUpTo < lastNumber && inFlight[slot(answeredUpTo + 1)] == null) {
            answeredUpTo++;
        }
        flushUnsent();
        if (!resentReleases.isEmpty() && resentReleases.remove(request) && isCaughtUp()) {
            onCaughtUp.run();
        }
    }

    /**
     * Schedules a retry of a request that a busy node has refused. The reason is recorded so that
     * it can be reported if the caller gives up.
     */
    public void retryBusy(NumberedRequest request, String reason) {
        link.busy(reason);
        retry(request);
    }

    /** Sends the request again under the same number, a little later. */
    public void retry(NumberedRequest request) {
        long scheduledAttachCount = attachCount;
        long number = request.number();
        Loop.Timer _ =
                loop.schedule(
                        () -> {
                            if (scheduledAttachCount == attachCount && number == request.number()) {
                                send(request);
                            }
                        },
                        retryPauseNanos(request));
    }

    /** Returns a pause that grows with each retry of the request. */
    public long retryPauseNanos(NumberedRequest request) {
        long maxPauseNanos = FIRST_RETRY_NANOS << Math.min(request.countRetry(), MAX_DOUBLINGS);
        return (long) (maxPauseNanos * (1 + random.nextDouble()) / 2);
    }

    /** Returns the request in flight with this number, or null. */
    public @Nullable NumberedRequest find(long number) {
        return number > answeredUpTo && number <= lastNumber ? inFlight[slot(number)] : null;
    }

    /** Returns the requests that were sent but not answered, in order of their numbers. */
    public List<NumberedRequest> unanswered() {
        List<NumberedRequest> requests = new ArrayList<>();
        for (long number = answeredUpTo + 1; number <= lastNumber; number++) {
            NumberedRequest request = inFlight[slot(number)];
            if (request != null) {
                requests.add(request);
            }
        }
        return requests;
    }

    /** Returns the acquires that have no answer yet, sent or not. */
    public List<AcquireCall> acquires() {
        List<AcquireCall> requests = new ArrayList<>(unsentAcquires);
        for (NumberedRequest request : unanswered()) {
            if (request instanceof AcquireCall acquire) {
                requests.add(acquire);
            }
        }
        return requests;
    }

    /** Whether any release or command is unsent or still awaits its response. */
    public boolean isSettling() {
        return pendingRequests()
                .anyMatch(
                        request ->
                                request instanceof ReleaseCall || request instanceof CommandCall);
    }

    /** Returns the acquires whose cancels the cluster has not confirmed. */
    public Stream<AcquireCall> cancelling() {
        return pendingRequests()
                .filter(CancelCall.class::isInstance)
                .map(cancel -> ((CancelCall) cancel).acquire());
    }

    /** Returns the holds whose releases the cluster has not confirmed. */
    public Stream<Hold> releasing() {
        return pendingRequests()
                .filter(ReleaseCall.class::isInstance)
                .map(release -> ((ReleaseCall) release).hold());
    }

    private Stream<NumberedRequest> pendingRequests() {
        return Stream.concat(unanswered().stream(), unsentUrgent.stream());
    }

    /** Removes and returns the urgent requests that were not sent. */
    public List<NumberedRequest> takeUnsentUrgent() {
        List<NumberedRequest> requests = new ArrayList<>(unsentUrgent);
        unsentUrgent.clear();
        return requests;
    }

    /** Removes and returns the acquires that were not sent. */
    public List<AcquireCall> takeUnsentAcquires() {
        List<AcquireCall> requests = new ArrayList<>(unsentAcquires);
        unsentAcquires.clear();
        return requests;
    }

    private void flushUnsent() {
        lingerTimer.cancel();
        lingerTimer = Loop.Timer.NONE;
        while (!unsentUrgent.isEmpty() && hasRoom(MAX_IN_FLIGHT)) {
            sendFirst(unsentUrgent.remove());
        }
        sendWaiting();
    }

    private void sendWaiting() {
        while (!heldBack.isEmpty() && session != null && window.hasRoom()) {
            transmit(heldBack.removeFirst(), session);
        }
        while (!unsentAcquires.isEmpty() && hasRoomForAcquire()) {
            sendFirst(unsentAcquires.removeFirst());
        }
    }

    private boolean hasRoomForAcquire() {
        return hasRoom(MAX_ACQUIRES_IN_FLIGHT) && heldBack.isEmpty() && window.hasRoom();
    }

    private boolean hasRoom(int limit) {
        return session != null && lastNumber - answeredUpTo < limit;
    }

    /** Assigns the next request number, and sends the request for the first time. */
    private void sendFirst(NumberedRequest request) {
        lastNumber++;
        request.assignNumber(lastNumber, loop.nanoTime());
        inFlight[slot(lastNumber)] = request;
        send(request);
    }

    private void send(NumberedRequest request) {
        if (session != null && heldBack.isEmpty() && window.hasRoom()) {
            transmit(request, session);
        } else {
            heldBack.add(request);
        }
    }

    private void transmit(NumberedRequest request, SessionId sessionId) {
        if (request != find(request.number()) || request.isSuperseded()) {
            return;
        }
        request.countSend(loop.nanoTime());
        scheduleOverdueCheck();
        if (request instanceof ReleaseCall && isAtDeposedLeader()) {
            // It could hand the lock over, while its successor still vouches for this holder.
            return;
        }
        try {
            Request message = request.toRequest(sessionId, answeredUpTo);
            LongConsumer inWindow = window.send(message, request.lastSentNanos());
            link.send(
                    message,
                    (response, sentNanos) -> {
                        inWindow.accept(loop.nanoTime());
                        request.answered(response, sentNanos);
                        sendWaiting();
                    });
        } catch (RuntimeException thrown) {
            // Fail only this request, so that the remaining ones are still sent.
            request.failWithInternalError(thrown);
        }
    }

    /**
     * Schedules a check for overdue responses. A response may be lost while others arrive and the
     * connection seems healthy.
     */
    private void scheduleOverdueCheck() {
        if (!isOverdueCheckScheduled) {
            isOverdueCheckScheduled = true;
            Loop.Timer _ = loop.schedule(this::resendOverdue, OVERDUE_NANOS);
        }
    }

    private void resendOverdue() {
        isOverdueCheckScheduled = false;
        if (session == null) {
            return;
        }
        long now = loop.nanoTime();
        for (NumberedRequest request : unanswered()) {
            if (now - request.lastSentNanos() >= OVERDUE_NANOS) {
                send(request);
            }
            scheduleOverdueCheck();
        }
    }

    private static int slot(long number) {
        return (int) (number & (SLOTS - 1));
    }
}
