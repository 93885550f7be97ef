package io.raftlock.cli.run;

import static io.raftlock.cli.run.PendingSignals.SETTLE_CENTIS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingSignalsTest {
    private final PendingSignals signals = new PendingSignals();

    private static ReceivedSignal term(boolean isBroadcast) {
        return new ReceivedSignal(ForwardedSignal.TERM, isBroadcast);
    }

    @ParameterizedTest
    @CsvSource({"false, true, true", "true, false, true", "false, false, false"})
    void reportsOfOneSignalMergeInAnyOrder(boolean first, boolean second, boolean merged) {
        signals.add(term(first), 0);
        assertThat(signals.takeSettled(SETTLE_CENTIS - 1)).isEmpty();
        signals.add(term(second), SETTLE_CENTIS - 1);
        assertThat(signals.takeSettled(SETTLE_CENTIS)).containsExactly(term(merged));
        assertThat(signals.takeSettled(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void aBroadcastHidesNeitherAnotherSignalNorALaterOne() {
        ReceivedSignal hangup = new ReceivedSignal(ForwardedSignal.HUP, false);
        signals.add(term(true), 0);
        signals.add(hangup, 0);
        assertThat(signals.takeSettled(SETTLE_CENTIS)).containsExactly(term(true), hangup);
        signals.add(term(false), SETTLE_CENTIS);
        assertThat(signals.takeSettled(2 * SETTLE_CENTIS)).containsExactly(term(false));
    }
}
