package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.raft.transport.PeerReport.Condition;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;

class PeerReportTest {
    private static PeerReport report(Condition condition) {
        return new PeerReport(true, 70, 300, 2, false, "n1", "why", condition);
    }

    static List<Condition> conditions() {
        return List.of(
                new Condition(true, false, Optional.empty()),
                new Condition(false, true, Optional.of(Set.of())),
                new Condition(false, false, Optional.of(Set.of("n2", "n3"))));
    }

    @ParameterizedTest
    @MethodSource("conditions")
    void aReportIsDecodedAsItWasEncoded(Condition condition) {
        assertThat(PeerReport.decode(report(condition).encode())).contains(report(condition));
    }

    @Test
    void theValuesKeepTheirPlaces() {
        var field = report(conditions().get(2)).encode().getField(15);

        assertThat(field.getVarintList()).containsExactly(1L, 70L, 300L, 2L, 0L, 0L, 0L, 1L);
        assertThat(field.getLengthDelimitedList())
                .map(text -> text.toStringUtf8())
                .startsWith("n1", "why");
    }
}
