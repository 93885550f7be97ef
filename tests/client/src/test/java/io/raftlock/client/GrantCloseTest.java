package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.concurrent.FutureTask;

/** Closing a grant reports a hold that had ended, and nothing else. */
class GrantCloseTest extends SimulatedClient {
    @RegisterExtension final CaughtLog log = new CaughtLog("calls.HeldGrant", Level.WARN);

    @Test
    void aLossIsAttachedToTheExceptionOfTheBlock() {
        LockGrant grant = grant();
        server.expire(session());
        loop.advance(PERIOD);
        Throwable thrown =
                catchThrowable(
                        () -> {
                            try (grant) {
                                throw new IllegalStateException("thrown by a test");
                            }
                        });
        assertThat(thrown).hasMessage("thrown by a test");
        assertThat(thrown.getSuppressed()).singleElement().isInstanceOf(LockLostException.class);
    }

    @Test
    void aLossThatOnlyTheClusterKnowsOfIsReported() {
        LockGrant grant = grant();
        forceReleaseUnnoticed();
        assertThat(grant.isHeld()).isTrue();
        assertThatThrownBy(() -> thread.run(grant::close))
                .hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aReleaseThatStaysUnconfirmedUntilTheLeaseEndsIsOnlyLogged() throws Exception {
        LockGrant grant = grant();
        cluster.killAll();
        thread.run(grant::close);
        assertThat(events).contains("lost LEASE_RAN_OUT");
        assertThat(log.lines()).singleElement().asString().contains("not confirmed", "\"k\"");
    }

    @Test
    void aReleaseThatStaysUnconfirmedUntilTheClientIsClosedIsOnlyLogged() throws Exception {
        LockGrant grant = grant();
        cluster.killAll();
        FutureTask<Void> closing = thread.begin(grant::close);
        close(client);
        thread.finish(closing);
        assertThat(log.lines()).singleElement().asString().contains("not confirmed");
    }

    @Test
    void aDetachedGrantClosesInSilence() throws Exception {
        LockGrant grant = grant();
        thread.call(() -> grant.detach(TTL));
        thread.run(grant::close);
        assertThat(server.isHeld("k")).isTrue();
        assertThat(log.lines()).isEmpty();
    }
}
