package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Login;
import io.raftlock.server.LogLines;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLogTest {
    @ParameterizedTest
    @ValueSource(ints = {'\n', 0x1B, 0x85, 0x61C, 0x200F, 0x2028, 0x2029, 0x202E, 0x2066, 0xE0041})
    void noTextOfAClientCanBreakOrReorderALine(int codePoint) {
        String text = "ä" + Character.toString(codePoint);
        String shown = "ä\\u{%x}".formatted(codePoint);
        Caller caller = Caller.of("here", "", new Login(text, "secret"), false);
        try (LogLines log = new LogLines("io.raftlock.audit")) {
            new AuditLog().done(text, caller, text);
            new AuditLog().denied(caller, text);
            assertThat(log.lines())
                    .contains(
                            shown + " from here: " + shown,
                            "denied " + shown + " from here: " + shown);
        }
    }

    @Test
    void aCallerIsTheSameWithALineEndAfterItsSecret() {
        assertThat(Caller.of("here", "", new Login("app", "secret\r\n"), false))
                .isEqualTo(Caller.of("here", "", new Login("app", "secret"), false));
    }
}
