package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.mutation.SourceChange;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Faults that cost a live client its locks or its pushes, which the simulation has to find. */
class PlantedReachBugsTest {
    private static final int RUNS = 300;

    @SuppressWarnings("ImmutableEnumChecker") // a SourceChange copies its list
    enum Bug {
        A_SILENT_CONNECTION_IS_CLOSED(
                ReachScenario.ROUND_TRIP_JUMPS,
                "loses its lock",
                new SourceChange(
                        "client/internal/link/LeaderLink",
                        "if (connection.isDead()) {",
                        "if (connection.isDead() || (connection == used && connection.isSilent())) {")),
        THE_BYTES_IN_FLIGHT_ARE_NOT_LIMITED(
                ReachScenario.HEAVY_LOAD,
                "loses its lock",
                new SourceChange(
                        "connection/RequestWindow",
                        "sentBytes - answeredBytes < limitBytes",
                        "true")),
        THERE_IS_NO_SPARE(
                ReachScenario.ONE_FAULT_PER_TTL,
                "has no spare",
                new SourceChange(
                        "client/internal/link/LeaderLink",
                        "owner.hasSession() && !endpoints.isSingleNode()",
                        "false")),
        NO_NODE_RELAYS(
                ReachScenario.CUT_FROM_LEADER,
                "loses its lock",
                new SourceChange(
                        "net/Routes",
                        "facts.addressOfOther(member.id), false, true)",
                        "facts.addressOfOther(member.id), false, false)")),
        SILENCE_MOVES_NO_CLIENT(
                ReachScenario.CUT_FROM_LEADER,
                "loses its lock",
                new SourceChange(
                        "client/internal/link/LeaderLink",
                        "isTroubled && other.hasAnsweredSince(troubleChangedNanos)",
                        "false")),
        A_CLIENT_STAYS_RELAYED(
                ReachScenario.CUT_FROM_LEADER,
                "stays relayed",
                new SourceChange(
                        "client/internal/link/LeaderLink",
                        "&& current.offer().kind() == Offer.Kind.RELAYS",
                        "&& false")),
        CONNECTIONS_ARE_NOT_CAPPED(
                ReachScenario.ONE_FAULT_PER_TTL,
                "too many connections",
                new SourceChange(
                        "client/internal/link/ConnectionPool",
                        "MAX_CONNECTIONS = 4",
                        "MAX_CONNECTIONS = 40")),
        MOVES_ARE_NOT_PACED(
                ReachScenario.SLOW_LEADER,
                "too often",
                new SourceChange(
                        "client/internal/link/LeaderLink",
                        "alarm.hasPassed(silenceMoveNanos + movePauseNanos)",
                        "true")),
        A_LATE_ATTACH_WINS(
                ReachScenario.LATE_ATTACH,
                "not pushed",
                new SourceChange("net/SessionPresence", "other.move() < move", "false")),
        A_LATE_OPEN_SESSION_WINS(
                ReachScenario.LATE_OPEN_SESSION,
                "not pushed",
                new SourceChange(
                        "net/SessionPresence", "if (!hasLeft(newConnection))", "if (true)")),
        A_LATE_OPEN_SESSION_RENEWS_NOTHING(
                ReachScenario.LAST_OPEN_SESSION,
                "is to expire",
                new SourceChange(
                        "net/SessionPresence",
                        "on any connection. lastHeardNanos = leaderNanos;",
                        "on any connection.\nif (!hasLeft(newConnection)) lastHeardNanos = leaderNanos;")),
        DIALS_ARE_GIVEN_UP_DURING_THEIR_HANDSHAKES(
                ReachScenario.COLD_RECONNECT,
                "loses its lock",
                new SourceChange(
                        "client/internal/link/NodeConnection",
                        "isQuietFor(context.endpoints().roundTripNanos() * 5 / 2)",
                        "true")),
        A_STREAM_OUTLIVES_ITS_TERM(
                Narrowed.RELAYS,
                "in a later term",
                new SourceChange(
                        "net/RelayedClients",
                        "List.copyOf(channels).forEach(StreamChannel::close);",
                        "")),
        A_STREAM_OPENS_IN_A_LATER_TERM(
                Narrowed.RELAYS,
                "in a later term",
                new SourceChange(
                        "net/RelayedClients",
                        "channel.header.term() != leadingTerm",
                        "leadingTerm == 0")),
        A_RELAY_CONFIRMS_KEEP_ALIVES(
                Narrowed.RELAYS,
                "keep-alive",
                new SourceChange(
                        "net/RelayedCalls",
                        "unanswered.merge(frame.callId(), 1, Integer::sum);",
                        """
                        if (frame.request() instanceof Request.KeepAlive) {
                            client.send(
                                    frame.callId(),
                                    new Response.KeptAlive(0, List.of(), List.of(), List.of()));
                        }
                        """,
                        "import io.raftlock.protocol.RequestFrame;",
                        "import io.raftlock.protocol.*;"));

        private final Enum<?> runs;
        private final String finding;
        private final SourceChange change;

        Bug(Enum<?> runs, String finding, SourceChange change) {
            this.runs = runs;
            this.finding = finding;
            this.change = change;
        }

        SourceChange change() {
            return change;
        }
    }

    /** The bugs that CI searches for: one in the client and one in the server. */
    static Set<Bug> sample() {
        return EnumSet.of(Bug.A_SILENT_CONNECTION_IS_CLOSED, Bug.A_LATE_ATTACH_WINS);
    }

    static Set<Bug> others() {
        return EnumSet.complementOf(EnumSet.copyOf(sample()));
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("long")
    void everyOtherBugIsFound(Bug bug) throws Exception {
        aPlantedBugIsFound(bug);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void aPlantedBugIsFound(Bug bug) throws Exception {
        MutatedServer server = MutatedServer.with(List.of(bug.change()));
        Optional<String> found = Optional.empty();
        int seed = 0;
        while (found.isEmpty() && seed < RUNS) {
            seed++;
            found =
                    (bug.runs instanceof Narrowed schedules
                                    ? server.run(schedules, seed)
                                    : server.run((ReachScenario) bug.runs, seed))
                            .filter(why -> why.contains(bug.finding));
        }
        System.out.printf(
                "simulation: %s in %s run %d: %.120s%n",
                bug, bug.runs, seed, found.orElse("not found"));
        assertThat(found).isPresent();
    }
}
