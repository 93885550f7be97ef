package io.raftlock.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.metrics.ServerMetrics;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** What a leader logs about its clients. */
class NodeEventsTest {
    @Test
    void theLogSaysWhoOpenedASession() {
        assertThat(lineOf(new ClientMetadata("orders", "web-1", 4711)))
                .isEqualTo("session 7 opened by \"orders\" on \"web-1\", pid 4711");
    }

    @ParameterizedTest
    @CsvSource({
        "'a\nb', a\\u{a}b",
        "'a\u001b[2Jb', a\\u{1b}[2Jb",
        "'a\u2028b', a\\u{2028}b",
        "'a\u202eb', a\\u{202e}b",
        "'a\"b', a\\u{22}b",
        "'a\\b', a\\u{5c}b",
        "'ärger $1', ärger $1",
    })
    void aClientCannotWriteLinesOfItsOwn(String name, String shown) {
        assertThat(lineOf(new ClientMetadata(name, name, 1)))
                .isEqualTo("session 7 opened by \"%s\" on \"%s\", pid 1", shown, shown);
    }

    private static String lineOf(ClientMetadata client) {
        try (ServerMetrics metrics = new ServerMetrics(null, () -> 0, () -> 0, () -> 0, () -> 0);
                LogLines log = new LogLines(NodeEvents.class)) {
            NodeEvents events = new NodeEvents(new LogListener() {}, new LogListener() {}, metrics);
            events.leaderStarted(1, new LockStateMachine().snapshot());
            Notice opened = new Notice.SessionStarted(new SessionId(7), 5_000, client);
            events.applied(1, new Applied(List.of(), List.of(opened)));
            return log.lines().get(1);
        }
    }
}
