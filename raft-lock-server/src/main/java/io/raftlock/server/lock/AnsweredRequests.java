package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.RequestIds;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The answers to one session's requests that the client has not acknowledged. A retried request
 * gets its first answer from here, so it takes effect once.
 *
 * <p>HTTP callers acknowledge only what leaves their window of {@linkplain RequestIds request ids}.
 * At the memory limit, the answers to an old id are therefore replaced by one bit, which refuses a
 * retry. Acknowledging them instead would also refuse the ids that have yet to arrive. Clients that
 * count their numbers up by one never span enough ids to lose an answer.
 */
final class AnsweredRequests {
    /** The request number up to which the client has acknowledged all answers. */
    private long answeredUpTo;

    private AnswerList answers = new AnswerList();

    /** See {@link SessionRecord#discardedIds}. */
    private BigInteger discardedIds = BigInteger.ZERO;

    /** Only tells the leader where to discard, so nodes need not agree on it. */
    private long addedSinceDiscard;

    private Footprint footprint = new Footprint();

    AnsweredRequests() {}

    AnsweredRequests(SessionRecord saved) {
        answeredUpTo = saved.answeredUpTo();
        answers = AnswerList.copyOf(saved.answers());
        discardedIds = saved.discardedIds();
        addedSinceDiscard = firstAlwaysKept();
    }

    long answeredUpTo() {
        return answeredUpTo;
    }

    BigInteger discardedIds() {
        return discardedIds;
    }

    /** Drops the answers that the client has received. A stale acknowledgement has no effect. */
    void acknowledge(long upTo) {
        if (upTo <= answeredUpTo) {
            return;
        }
        if (discardedIds.signum() != 0) {
            setDiscardedIds(discardedIds.shiftRight(bitOf(upTo)));
        }
        answeredUpTo = upTo;
        int count = 0;
        while (count < answers.size() && answers.numberAt(count) <= upTo) {
            footprint.addAnswer(answers.outcomeAt(count++), -1);
        }
        answers.dropFirst(count);
    }

    /** Returns the answer to a retried request, or null if the request is new. */
    @Nullable Outcome answerTo(long number) {
        if (number <= answeredUpTo || discardedIds.testBit(bitOf(number))) {
            return new Outcome.Refused(ErrorCode.ALREADY_COMPLETED);
        }
        int index = answers.search(number);
        return index >= 0 ? answers.outcomeAt(index) : null;
    }

    /** All ids from the end of the window on share one bit, which is never set. */
    private int bitOf(long number) {
        return (int)
                Math.min(RequestIds.of(number) - RequestIds.of(answeredUpTo), RequestIds.WINDOW);
    }

    /**
     * Whether there is room for the answers that one command can add. A cancel adds up to two: one
     * for itself, and one for the acquire that it cancels.
     */
    boolean hasRoom() {
        return answers.size() <= ProtocolLimits.MAX_UNANSWERED_REQUESTS - 2;
    }

    /** Stores the answer to a request, replacing any previous one. */
    void put(long number, Outcome outcome) {
        footprint.addAnswer(outcome, 1);
        int index = answers.search(number);
        if (index >= 0) {
            footprint.addAnswer(answers.outcomeAt(index), -1);
            answers.replace(index, outcome);
        } else {
            addedSinceDiscard++;
            answers.insert(-index - 1, number, outcome);
        }
    }

    /** Replaces the answer to a request, unless it has been acknowledged. */
    void update(long number, Outcome outcome) {
        if (answers.search(number) >= 0) {
            put(number, outcome);
        }
    }

    /** Whether {@link #discardOld} is likely to free enough memory to be worth a command. */
    boolean hasOldAnswers() {
        return addedSinceDiscard >= RequestIds.ALWAYS_KEPT
                && answers.size() > RequestIds.ALWAYS_KEPT
                && idAt(answers.size() - 1) - idAt(0) >= RequestIds.ALWAYS_KEPT;
    }

    /**
     * Discards the answers to all but the most recent ids.
     *
     * @param hasClaim whether an acquire with this id waits or holds. All answers to such an id are
     *     kept, since they decide whether its grant is collected or cancelled
     */
    void discardOld(LongPredicate hasClaim) {
        AnswerList kept = new AnswerList();
        BigInteger discarded = discardedIds;
        int firstAlwaysKept = firstAlwaysKept();
        for (int index = 0; index < answers.size(); index++) {
            int bit = bitOf(answers.numberAt(index));
            if (index >= firstAlwaysKept
                    || bit == RequestIds.WINDOW
                    || hasClaim.test(idAt(index))) {
                kept.append(answers.numberAt(index), answers.outcomeAt(index));
            } else {
                discarded = discarded.setBit(bit);
                footprint.addAnswer(answers.outcomeAt(index), -1);
            }
        }
        answers = kept;
        setDiscardedIds(discarded);
        addedSinceDiscard = 0;
    }

    private int firstAlwaysKept() {
        int index = answers.size();
        for (int ids = 0; ids < RequestIds.ALWAYS_KEPT && index > 0; ids++) {
            long id = idAt(index - 1);
            while (index > 0 && idAt(index - 1) == id) {
                index--;
            }
        }
        return index;
    }

    private long idAt(int index) {
        return RequestIds.of(answers.numberAt(index));
    }

    private void setDiscardedIds(BigInteger ids) {
        footprint.addDiscardedIds(ids.signum() - discardedIds.signum());
        discardedIds = ids;
    }

    /** Counts the estimated heap usage of current and future answers toward the given total. */
    void chargeTo(Footprint total) {
        footprint = total;
        charge(1);
    }

    /** Drops all answers, when the session ends. */
    void clear() {
        charge(-1);
        answers = new AnswerList();
        discardedIds = BigInteger.ZERO;
    }

    private void charge(long sign) {
        footprint.addDiscardedIds(sign * discardedIds.signum());
        for (int index = 0; index < answers.size(); index++) {
            footprint.addAnswer(answers.outcomeAt(index), sign);
        }
    }

    List<SessionRecord.Answer> copy() {
        return answers.isEmpty() ? List.of() : AnswerList.copyOf(answers);
    }
}
