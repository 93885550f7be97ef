package io.raftlock.server.net;

import static io.raftlock.server.net.TestLeader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.net.TestLeader.Client;
import io.raftlock.server.wire.HttpNumbers;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

/** Long-lived HTTP sessions at the memory limit. */
class AnswerDiscardsTest {
    private static final long LIMIT = 64 * 1024;

    private final TestLeader leader = new TestLeader(Formats.NEWEST, LIMIT);
    private final Client worker = leader.open();

    private static long number(long id, String name) {
        return HttpNumbers.ofAcquire(id, "mutex", new LockName(name));
    }

    private static Response acquire(Client client, long id, String name) {
        return client.acquire(number(id, name), name, LockMode.MUTEX);
    }

    /** Collects the grant, or cancels the acquire. */
    private static Response settle(Client client, long number, boolean collects) {
        return client.ask(
                new Request.CancelAcquire(
                        client.session(), HttpNumbers.spare(number), 0, collects ? 0 : number));
    }

    /** Acquires and releases with the ids from 10 on, and returns how many acquires succeeded. */
    private static int work(Client client, int cycles) {
        for (int cycle = 0; cycle < cycles; cycle++) {
            long id = 10 + 2L * cycle;
            if (!(acquire(client, id, "job") instanceof Response.Granted granted)) {
                return cycle;
            }
            settle(client, number(id, "job"), true);
            client.ask(
                    new Request.Release(
                            client.session(),
                            HttpNumbers.of(id + 1, "release"),
                            0,
                            new LockName("job"),
                            number(id, "job"),
                            granted.grant().token()));
        }
        return cycles;
    }

    private boolean isHeld(String name) {
        return leader.log.read(state -> state.oldestHold(new LockName(name)).isPresent());
    }

    @Test
    void storedResponsesKeepNobodyFromLocking() {
        for (int i = 0; i < 6; i++) {
            assertThat(work(leader.open(), 900)).isEqualTo(900);
        }
        assertThat(leader.open().acquire(1, "nightly", LockMode.MUTEX))
                .isInstanceOf(Response.Granted.class);
        assertThat(leader.log.read(LockStateMachine::footprintBytes)).isLessThan(LIMIT * 8 / 10);
    }

    @Test
    void whileThereIsRoomAllResponsesAreKept() {
        work(worker, 500);

        assertThat(acquire(worker, 10, "job")).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aDiscardedIdNeverRunsAgainButOneThatNeverRanDoes() {
        work(worker, 900);

        assertThat(code(acquire(worker, 10, "job"))).isEqualTo(ErrorCode.ALREADY_COMPLETED);
        assertThat(isHeld("job")).isFalse();
        LockStateMachine restarted =
                new LockStateMachine(leader.log.read(LockStateMachine::snapshot));
        assertThat(restarted.requests().isUnused(worker.session(), number(10, "job"))).isFalse();
        assertThat(acquire(worker, 9, "late")).isInstanceOf(Response.Granted.class);
    }

    @Test
    void anOldAcquireIsStillEitherCollectedOrCancelled() {
        acquire(worker, 1, "collected");
        settle(worker, number(1, "collected"), true);
        acquire(worker, 2, "uncollected");
        assertThat(acquire(worker, 3, "collected")).isInstanceOf(Response.Queued.class);
        assertThat(work(worker, 900)).isEqualTo(900);

        assertThat(settle(worker, number(1, "collected"), false))
                .isEqualTo(new Response.Cancelled());
        settle(worker, number(2, "uncollected"), false);
        settle(worker, number(3, "collected"), false);

        assertThat(isHeld("collected")).isTrue();
        assertThat(isHeld("uncollected")).isFalse();
        assertThat(leader.log.<Integer>read(LockStateMachine::waiterCount)).isZero();
    }

    @Test
    void aStateThatIsFullOfLocksIsStillRefused() {
        work(worker, 500);
        Client greedy = leader.open();

        assertThat(
                        IntStream.rangeClosed(1, 300)
                                .mapToObj(at -> greedy.acquire(at, "fill/" + at, LockMode.MUTEX))
                                .filter(Response.Refused.class::isInstance)
                                .map(TestLeader::code))
                .containsOnly(ErrorCode.LIMIT_REACHED);
    }
}
