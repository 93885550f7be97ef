package io.raftlock.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MetersTest {
    @Test
    void aMeterIsFoundByItsNameAndLabels() {
        Meters meters =
                Meters.parse(
                        """
                        # TYPE raftlock_sessions gauge
                        raftlock_sessions 3.0
                        raftlock_notices_total{kind="session_ended"} 2.0
                        """);
        assertThat(meters.sessions()).isEqualTo(3);
        assertThat(meters.sessionsEnded()).isEqualTo(2);
        assertThatThrownBy(meters::connectionsAccepted)
                .hasMessageContaining("no meter raftlock_connections_accepted_total");
    }
}
