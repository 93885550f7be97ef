package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A poll of a held Redis key is never answered from a state that may be stale. */
class ConfirmedReadsTest {
    private static final LockName KEY = new LockName("job");
    private static final long TTL_MILLIS = 600_000;

    private final TestLeader leader = new TestLeader();
    private final FakeLog log = leader.log;
    private final TestLeader.Client client = leader.open();
    private long number;

    @BeforeEach
    void holdTheKey() {
        log.apply(new Command.SetKeyLimits(new KeyLimits(TTL_MILLIS, false)));
        assertThat(client.ask(poll())).isInstanceOf(Response.Transacted.class);
    }

    private Request poll() {
        KeyTransaction.Test exists =
                new KeyTransaction.Test(0, KeyTransaction.Check.EXISTS, KeyTransaction.NO_VALUE, 0);
        KeyTransaction.Change take =
                new KeyTransaction.Change(
                        0, KeyTransaction.Action.TAKE, new Bytes(new byte[] {1}), TTL_MILLIS);
        KeyTransaction setIfFree =
                new KeyTransaction(
                        List.of(KEY),
                        List.of(exists),
                        List.of(new KeyTransaction.Step(new KeyTransaction.Guard(0, 1), take)),
                        false);
        return new Request.FirstAttempt(
                new Request.Transact(client.session(), ++number, 0, setIfFree));
    }

    private static void assertSaysHeld(Response response) {
        assertThat(((Response.Transacted) response).result().trueTests()).isEqualTo(1);
    }

    @Test
    void aLeaderAnswersAPollWithoutItsLog() {
        log.delay();
        assertSaysHeld(client.ask(poll()));
    }

    @Test
    void aDeposedLeaderThatDoesNotKnowItAnswersNoPoll() {
        log.depose();
        assertThat(client.ask(poll())).isInstanceOf(Response.NotLeader.class);
    }

    @Test
    void aDeposedLeaderThatDoesNotKnowItAnswersNoWatch() {
        log.depose();
        assertThat(client.ask(new Request.ReadVersions(client.session(), List.of(KEY))))
                .isInstanceOf(Response.NotLeader.class);
    }

    @Test
    void aPollDoesNotShareAConfirmationThatBeganBeforeIt() {
        log.delaysConfirmations = true;
        log.delay();
        client.line().send(ProtocolLimits.DEFAULT_GROUP, 100, poll());
        log.depose();
        client.line().send(ProtocolLimits.DEFAULT_GROUP, 101, poll());
        assertThat(client.line().push()).isNull();

        log.applyDelayed();
        assertSaysHeld(client.line().push());
        assertThat(client.line().push()).isInstanceOf(Response.NotLeader.class);
    }
}
