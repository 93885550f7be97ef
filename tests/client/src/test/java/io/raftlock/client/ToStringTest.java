package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.stream.Stream;

/** What a log line or a debugger shows. */
class ToStringTest extends SimulatedClient {

    @Test
    void aClientNamesItselfAndItsSession() {
        RaftLockClient billing = build(builder().clientName("billing"), 3);
        assertThat(billing).hasToString("RaftLockClient[billing, NONE]");
        grant(billing.lock("k"));
        assertThat(billing)
                .hasToString(
                        "RaftLockClient[billing, session %s, ACTIVE]"
                                .formatted(billing.sessionId().orElseThrow()));
        close(billing);
        assertThat(billing).hasToString("RaftLockClient[billing, CLOSED]");
        assertThat(client).hasToString("RaftLockClient[test, NONE]");
        assertThat(RaftLockClient.builder().endpoints("a:1", "b:2"))
                .hasToString("RaftLockClient.Builder[endpoints a:1, b:2]");
    }

    @Test
    void whatAClientReturnsNamesItsLock() {
        Stream.of(
                        client.lock("k"),
                        client.readWriteLock("k"),
                        client.readWriteLock("k").readLock(),
                        client.semaphore("k", 3),
                        client.latch("k", 3),
                        client.striped("k", 3),
                        client.election("k"),
                        grant())
                .forEach(each -> assertThat(each.toString()).matches("[A-Z][A-Za-z]+\\[k\\b.*]"));
        assertThat(client.lockSet("b", "a")).hasToString("DistributedLock[a, b]");
    }

    @Test
    void optionsNameWhatWasSet() {
        assertThat(AcquireOptions.defaults()).hasToString("AcquireOptions[]");
        assertThat(
                        AcquireOptions.defaults()
                                .maxHold(Duration.ofMillis(1500))
                                .metadata("nightly job"))
                .hasToString("AcquireOptions[maxHold 1.5 s, metadata \"nightly job\"]");
    }
}
