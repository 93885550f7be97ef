package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.RequestIds;
import io.raftlock.server.wire.HttpNumbers;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/** Compares the compact answers with plain collections. */
class AnsweredRequestsTest {
    private static final Outcome COMPLETED = new Outcome.Refused(ErrorCode.ALREADY_COMPLETED);

    private final AnsweredRequests requests = new AnsweredRequests();
    private final TreeMap<Long, Outcome> expected = new TreeMap<>();
    private final Set<Long> discardedIds = new HashSet<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, Integer.MAX_VALUE - 20_000})
    void requestsInAnyOrderRunExactlyOnce(long firstId) {
        Random random = new Random(firstId);
        Footprint footprint = new Footprint();
        requests.chargeTo(footprint);
        List<SessionRecord.Answer> copy = List.of();
        List<SessionRecord.Answer> whenCopied = List.of();
        for (int step = 0; step < 20_000; step++) {
            long id =
                    firstId + Math.max(0, step - random.nextInt(random.nextBoolean() ? 3 : 2_200));
            send((id << RequestIds.SHIFT) + random.nextInt(2), new Outcome.Granted(step, 0));
            if (random.nextInt(700) == 0) {
                discard();
            }
            if (random.nextInt(200) == 0) {
                assertThat(copy).isEqualTo(whenCopied);
                copy = requests.copy();
                whenCopied =
                        expected.entrySet().stream()
                                .map(
                                        each ->
                                                new SessionRecord.Answer(
                                                        each.getKey(), each.getValue()))
                                .toList();
            }
        }
        assertThat(discardedIds).hasSizeGreaterThan(1_000);
        requests.clear();
        assertThat(footprint.bytes()).isZero();
    }

    private void send(long number, Outcome outcome) {
        requests.acknowledge(HttpNumbers.answeredUpTo(number));
        expected.headMap(requests.answeredUpTo(), true).clear();
        boolean isCompleted =
                number <= requests.answeredUpTo() || discardedIds.contains(RequestIds.of(number));
        assertThat(requests.answerTo(number))
                .isEqualTo(isCompleted ? COMPLETED : expected.get(number));
        if (!isCompleted) {
            requests.put(number, outcome);
            expected.put(number, outcome);
        }
    }

    private void discard() {
        requests.discardOld(id -> id % 50 == 0);
        expected.descendingKeySet().stream()
                .map(RequestIds::of)
                .distinct()
                .skip(100)
                .filter(id -> id % 50 != 0)
                .forEach(discardedIds::add);
        expected.keySet().removeIf(number -> discardedIds.contains(RequestIds.of(number)));
    }

    @ParameterizedTest
    @ValueSource(longs = {5_000, 1L << 31, 1L << 32})
    void aClientThatCountsUpByOneLosesNoAnswer(long middle) {
        for (long number = middle - 4_000; number < middle + 4_000; number++) {
            requests.put(number, new Outcome.Released());
        }
        assertThat(requests.hasOldAnswers()).isFalse();
        requests.discardOld(id -> false);
        assertThat(requests.copy()).hasSize(8_000);
    }
}
