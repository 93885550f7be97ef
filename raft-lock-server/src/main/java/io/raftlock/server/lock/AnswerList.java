package io.raftlock.server.lock;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A compact list of answers: two arrays, in which outcomes without data are shared. A copy shares
 * the arrays until either list changes, so that a snapshot of millions of answers is cheap. Owned
 * by one thread; a copy may be handed to another.
 */
public final class AnswerList extends AbstractList<SessionRecord.Answer> implements RandomAccess {
    private static final long[] NO_NUMBERS = {};
    private static final Outcome[] NO_OUTCOMES = {};

    private static final Outcome CANCELLED = new Outcome.Cancelled();
    private static final Outcome RELEASED = new Outcome.Released();
    private static final Outcome DONE = new Outcome.Done();

    private long[] numbers = NO_NUMBERS;
    private Outcome[] outcomes = NO_OUTCOMES;
    private int size;
    private boolean sharesArrays;

    static AnswerList copyOf(List<SessionRecord.Answer> answers) {
        AnswerList copy = new AnswerList();
        if (answers instanceof AnswerList original) {
            copy.numbers = original.numbers;
            copy.outcomes = original.outcomes;
            copy.size = original.size;
            copy.sharesArrays = true;
            original.sharesArrays = true;
        } else {
            answers.forEach(answer -> copy.append(answer.number(), answer.outcome()));
        }
        return copy;
    }

    /** Whether all equal outcomes are stored as one object. */
    static boolean isShared(Outcome outcome) {
        return outcome instanceof Outcome.Cancelled
                || outcome instanceof Outcome.Released
                || outcome instanceof Outcome.Done;
    }

    private static Outcome canonical(Outcome outcome) {
        if (outcome instanceof Outcome.Cancelled) {
            return CANCELLED;
        }
        if (outcome instanceof Outcome.Released) {
            return RELEASED;
        }
        return outcome instanceof Outcome.Done ? DONE : outcome;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public SessionRecord.Answer get(int index) {
        return new SessionRecord.Answer(numbers[Objects.checkIndex(index, size)], outcomes[index]);
    }

    long numberAt(int index) {
        return numbers[index];
    }

    Outcome outcomeAt(int index) {
        return outcomes[index];
    }

    /** Finds a request number, as {@link Arrays#binarySearch(long[], long)} does. */
    int search(long number) {
        boolean isNewest = size == 0 || numbers[size - 1] < number;
        return isNewest ? -size - 1 : Arrays.binarySearch(numbers, 0, size, number);
    }

    /** Adds an answer whose number is above all others. */
    public void append(long number, Outcome outcome) {
        insert(size, number, outcome);
    }

    void insert(int index, long number, Outcome outcome) {
        if (sharesArrays || size == numbers.length) {
            reallocate(0);
        }
        System.arraycopy(numbers, index, numbers, index + 1, size - index);
        System.arraycopy(outcomes, index, outcomes, index + 1, size - index);
        numbers[index] = number;
        outcomes[index] = canonical(outcome);
        size++;
    }

    void replace(int index, Outcome outcome) {
        if (sharesArrays) {
            reallocate(0);
        }
        outcomes[index] = canonical(outcome);
    }

    void dropFirst(int count) {
        size -= count;
        // Most sessions have one request at a time: a past burst must not cost memory forever.
        if (sharesArrays || numbers.length > size + size / 3 + 1) {
            reallocate(count);
        } else {
            System.arraycopy(numbers, count, numbers, 0, size);
            System.arraycopy(outcomes, count, outcomes, 0, size);
            Arrays.fill(outcomes, size, size + count, null);
        }
    }

    private void reallocate(int from) {
        int end = from + size + size / 4 + 1;
        numbers = Arrays.copyOfRange(numbers, from, end);
        outcomes = Arrays.copyOfRange(outcomes, from, end);
        sharesArrays = false;
    }
}
