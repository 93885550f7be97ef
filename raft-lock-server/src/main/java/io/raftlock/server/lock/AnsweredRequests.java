package io.raftlock.server.lock;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The answers to one session's requests that the client has not acknowledged. A retried request
 * gets its first answer from here, so it takes effect once.
 *
 * <p>Requests arrive nearly in the order of their numbers, so the answers are a sorted list that
 * mostly grows at its end.
 */
final class AnsweredRequests {
    /** The request number up to which the client has acknowledged all answers. */
    private long answeredUpTo;

    private final ArrayList<SessionRecord.Answer> answers = new ArrayList<>();
    private Footprint footprint = new Footprint();

    AnsweredRequests() {}

    AnsweredRequests(SessionRecord saved) {
        answeredUpTo = saved.answeredUpTo();
        saved.answers().forEach(answer -> put(answer.number(), answer.outcome()));
    }

    long answeredUpTo() {
        return answeredUpTo;
    }

    int size() {
        return answers.size();
    }

    /** Drops the answers that the client has received. A stale acknowledgement has no effect. */
    void acknowledge(long upTo) {
        if (upTo <= answeredUpTo) {
            return;
        }
        answeredUpTo = upTo;
        int acknowledgedCount = 0;
        while (acknowledgedCount < answers.size()
                && answers.get(acknowledgedCount).number() <= upTo) {
            subtractFromFootprint(answers.get(acknowledgedCount));
            acknowledgedCount++;
        }
        answers.subList(0, acknowledgedCount).clear();
        if (answers.isEmpty()) {
            // Most sessions have one request at a time: a past burst must not cost memory forever.
            answers.trimToSize();
        }
    }

    /** Returns the answer to a retried request, or null if the request is new. */
    @Nullable Outcome answerTo(long number) {
        if (number <= answeredUpTo) {
            return new Outcome.Refused(ErrorCode.ALREADY_COMPLETED);
        }
        int index = indexOf(number);
        return hasAnswerAt(index, number) ? answers.get(index).outcome() : null;
    }

    /** Returns the index of the answer with this request number, or its insertion point. */
    private int indexOf(long number) {
        int from = 0;
        int to = answers.size();
        if (to > 0 && answers.get(to - 1).number() < number) {
            return to;
        }
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (answers.get(middle).number() < number) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }

    private boolean hasAnswerAt(int index, long number) {
        return index < answers.size() && answers.get(index).number() == number;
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
        SessionRecord.Answer answer = new SessionRecord.Answer(number, outcome);
        footprint.add(Footprint.ofAnswer(outcome));
        int index = indexOf(number);
        if (hasAnswerAt(index, number)) {
            subtractFromFootprint(answers.set(index, answer));
        } else {
            answers.add(index, answer);
        }
    }

    /** Replaces the answer to a request, unless it has been acknowledged. */
    void update(long number, Outcome outcome) {
        if (hasAnswerAt(indexOf(number), number)) {
            put(number, outcome);
        }
    }

    /** Counts the estimated heap usage of current and future answers toward the given total. */
    void chargeTo(Footprint total) {
        total.add(footprint.bytes());
        footprint = total;
    }

    /** Drops all answers, when the session ends. */
    void clear() {
        answers.forEach(this::subtractFromFootprint);
        answers.clear();
    }

    private void subtractFromFootprint(SessionRecord.Answer answer) {
        footprint.add(-Footprint.ofAnswer(answer.outcome()));
    }

    List<SessionRecord.Answer> copy() {
        return List.copyOf(answers);
    }
}
