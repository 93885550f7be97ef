package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.mutation.SourceChange;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Faults that leave a free lock idle or a holder unaware, which the loads have to find. */
class PlantedStallsTest {
    private static final int RUNS = 200;
    private static final int FINDS = 2;

    enum Bug {
        SETS_STARVE_AS_IN_FORMAT_6(
                Load.NESTED_LOCKS,
                "a set starves",
                "lock/Rules",
                "format >= Snapshot.NESTING_FORMAT",
                "false"),
        GRANTS_STALL_AS_IN_FORMAT_6(
                Load.NESTED_LOCKS,
                "nobody works",
                "lock/Rules",
                "format >= Snapshot.NESTING_FORMAT",
                "false"),
        REDIS_CALLERS_NEVER_PASS_A_SET(
                Load.NESTED_KEYS,
                "no Redis caller",
                "lock/Session",
                "metadata.name().equals(KeyLimits.CLIENT_NAME)",
                "false"),
        GRANTS_GO_TO_THE_NODE_THAT_ATTACHED_LAST(
                Load.HTTP_THROUGH_ALL_NODES,
                "no HTTP caller",
                "net/FrontEnd",
                "uncollected.gatewaysOf(session, number)",
                "List.of()"),
        EACH_ABANDONED_ACQUIRE_HAS_ITS_OWN_GRACE(
                Load.HTTP_HANG_UPS,
                "abandoned",
                "net/UncollectedAcquires",
                "endGrace(state.requests(), session, names)",
                "{}"),
        A_CLIENT_ASKS_FOR_ONE_PAGE(
                Load.LOST_GRANTS,
                "a grant",
                "client/internal/session/SessionKeeper",
                "keepAlives.catchUp(",
                "keepAlives.poll("),
        THE_REDIS_PORT_ASKS_FOR_ONE_PAGE(
                Load.LOST_GRANTS,
                "a grant",
                "redis/Upstream",
                ".pages(numbers)",
                ".pages(numbers).subList(0, 1)"),
        RECALLS_COME_ONE_PAGE_AT_A_TIME(
                Load.LOST_RECALLS,
                "a recall",
                "net/SessionCalls",
                "answers.repeatRecalls(connection, session);",
                ""),
        SURPLUS_TRIES_DO_NOT_WAIT(
                Load.TRIES_OF_CACHED_LOCKS,
                "reported as held",
                "net/LockRequests",
                "answer.accept(new Verdict.Busy());",
                "memory.offer(command, answer);"),
        AWAITED_LEASES_EXPIRE_IN_TURN(
                Load.MASS_EXPIRY,
                "expired lease",
                "lock/AwaitedDeadlines",
                "inOrder.add(due);",
                ""),
        ONLY_THE_LOOP_INTERRUPTS_A_LEADER(
                Load.FAILING_LEADERS,
                "not interrupted",
                "client/internal/locks/Term",
                "loop.watch(this);",
                "");

        private final Load load;
        private final String finding;
        private final String file;
        private final String before;
        private final String after;

        Bug(Load load, String finding, String file, String before, String after) {
            this.load = load;
            this.finding = finding;
            this.file = file;
            this.before = before;
            this.after = after;
        }

        SourceChange change() {
            return new SourceChange(file, before, after);
        }
    }

    /** The bugs that CI searches for: one in the server and one in the client. */
    static Set<Bug> sample() {
        return EnumSet.of(
                Bug.GRANTS_GO_TO_THE_NODE_THAT_ATTACHED_LAST, Bug.A_CLIENT_ASKS_FOR_ONE_PAGE);
    }

    static Set<Bug> others() {
        return EnumSet.complementOf(EnumSet.copyOf(sample()));
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("long")
    void everyOtherBugIsFound(Bug bug) throws Exception {
        aPlantedStallIsFound(bug);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void aPlantedStallIsFound(Bug bug) throws Exception {
        MutatedServer server = MutatedServer.with(List.of(bug.change()));
        List<String> found = new ArrayList<>();
        for (int seed = 1; seed <= RUNS && found.size() < FINDS; seed++) {
            server.run(bug.load, seed)
                    .filter(why -> why.contains(bug.finding))
                    .ifPresent(found::add);
        }
        assertThat(found).as("finds of %s", bug).hasSize(FINDS);
    }
}
