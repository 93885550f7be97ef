package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;

import io.raftlock.client.internal.base.ClientLog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

class ClientLogTest {
    @RegisterExtension final CaughtLog log = new CaughtLog("base.ClientLog", Level.WARN);

    @Test
    void everyArgumentIsEscapedAndAnExceptionKeepsItsTrace() {
        new ClientLog(ClientLog.class)
                .warn(
                        "{} waits for {}",
                        "a\nFORGED",
                        List.of("\u202eb"),
                        new ArithmeticException());

        assertThat(log.lines()).containsExactly("a\\u{a}FORGED waits for [\\u{202e}b]");
        assertThat(log.events().getFirst().getThrowableProxy().getClassName())
                .endsWith("ArithmeticException");
    }
}
