package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** The forced release of a hold that its lock does not list, when the expiry commits late. */
class UnlistedReleaseTest {
    private static final LockName LOCK = new LockName("crowded");
    private static final LockParty LISTED = holder(1, 0);
    private static final LockParty UNLISTED = holder(7, 1_500);
    private static final int EXPIRED_AT_SECOND = 6;

    /** The cluster clock, which advances each time the lock is inspected. */
    private final AtomicInteger second = new AtomicInteger();

    private final AtomicInteger releases = new AtomicInteger();
    private final CapturedProgram program = new CapturedProgram();

    private static LockParty holder(long token, long untilMillis) {
        ClientMetadata client = new ClientMetadata("billing", "host", 1);
        return new LockParty(token, new SessionId(token), client, "", 1, 0, untilMillis);
    }

    private boolean isHeld() {
        return second.get() < EXPIRED_AT_SECOND;
    }

    private Response answer(Request request) {
        if (request instanceof Request.Hello) {
            return new Response.Welcome(6, "n1");
        }
        if (request instanceof Request.Relay || request instanceof Request.StandBy) {
            return new Response.Route(1, "", true, false);
        }
        if (request instanceof Request.DescribeCluster) {
            return new Response.ClusterView("id", List.of());
        }
        if (request instanceof Request.InspectLock) {
            long clockMillis = second.incrementAndGet() * 1_000L;
            int count = isHeld() ? 2_001 : 2_000;
            return new Response.LockDetails(
                    LockMode.Kind.READ_WRITE, 0, clockMillis, List.of(LISTED), count, List.of(), 0);
        }
        if (request instanceof Request.ListLocksOfSession) {
            // Once the hold has expired, its session acquires the lock again.
            List<LockParty> holders = List.of(isHeld() ? UNLISTED : holder(8, 0));
            LockSummary lock =
                    new LockSummary(LOCK, LockMode.Kind.READ_WRITE, holders, 2_001, List.of(), 0);
            return new Response.Waits(second.get() * 1_000L, List.of(lock), true);
        }
        releases.incrementAndGet();
        return isHeld() ? new Response.Done() : new Response.Refused(ErrorCode.NOT_HOLDER, "");
    }

    private int release(String options) throws IOException {
        try (ScriptedNode leader = new ScriptedNode(request -> Optional.of(answer(request)))) {
            return program.with("RAFT_LOCK_ENDPOINTS", leader.address())
                    .run(("release crowded --force " + options).split(" "));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--token 7", "--session 7", "--token 7 --session 7"})
    void theCommandWaitsUntilTheHoldHasExpired(String options) throws IOException {
        assertThat(release(options)).as(program::err).isZero();

        assertThat(isHeld()).isFalse();
        assertThat(program.out()).startsWith("released the hold").contains("1999 more");
    }

    @Test
    void aReleaseWithoutATokenIsNotRepeated() throws IOException {
        assertThat(release("--session 7")).as(program::err).isZero();

        assertThat(releases).hasValue(1);
    }

    @Test
    void aHoldThatEndsBeforeTheRequestArrivesIsNotCalledReleased() throws IOException {
        Response listed =
                new Response.LockDetails(
                        LockMode.Kind.MUTEX, 1, 1_000, List.of(LISTED), 1, List.of(), 0);
        second.set(EXPIRED_AT_SECOND);
        try (ScriptedNode leader =
                new ScriptedNode(
                        request ->
                                Optional.of(
                                        request instanceof Request.InspectLock
                                                ? (releases.get() == 0
                                                        ? listed
                                                        : new Response.LockFree())
                                                : request instanceof Request.ListStored
                                                        ? new Response.Stored(0, List.of(), "")
                                                        : answer(request)))) {
            assertThat(
                            program.with("RAFT_LOCK_ENDPOINTS", leader.address())
                                    .run("release", "crowded", "--force"))
                    .as(program::err)
                    .isZero();
        }
        assertThat(program.out()).startsWith("the hold had already ended");
    }

    @Test
    void theTokenZeroReleasesNothing() throws IOException {
        assertThat(release("--token 0")).as(program::err).isZero();

        assertThat(program.out()).startsWith("nothing to do");
        assertThat(releases).hasValue(0);
    }
}
