package io.raftlock.server.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.mutation.SourceChange;
import io.raftlock.server.mutation.ReloadingLoader;
import io.raftlock.server.raft.progress.Enumeration.Scenario;
import io.raftlock.server.raft.progress.ModelCluster.Links;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Faults in the choice of a leader, which the {@link Enumeration} has to find. */
public class PlantedHandoverBugsTest {
    private static final String RULE = "raft/progress/HandoverRule";
    private static final String FITNESS = "raft/progress/Fitness";

    /** All but the last two are faults of 0.3.0. */
    public enum Bug {
        A_VOTER_THAT_RECEIVES_NOTHING_COUNTS_AS_HEALTHY(
                "has made things worse",
                RULE,
                "&& (!isOwnWork || isCaughtUp(voter))",
                "",
                "isLinked(candidate, voter, view)",
                "true"),
        LEADERS_THAT_ARE_LOW_ON_DISK_TAKE_TURNS(
                "does not settle",
                RULE,
                "Fitness.rank(view.others())",
                "view.others()",
                "view.fitnessOf(voter).isBetterThan(problem)",
                "true"),
        THE_LOWEST_ADDRESS_WINS_AND_INHERITS_THE_BACKOFF(
                "takes over too late",
                RULE,
                "node.nominate(nominee, withdrawnTerm);",
                "",
                "shouldDefer(view, own)",
                "false",
                "handovers < Math.min(quickHandovers, MAX_BACKOFFS)",
                "false"),
        A_REQUESTED_HANDOVER_TAKES_ANY_LIVE_VOTER(
                "passes over a healthy voter",
                FITNESS,
                "of(voter, others.size() + 1)",
                "!voter.isReachable()"),
        PROBES_ARE_IGNORED(
                "has made things worse", RULE, "isLinked(candidate, voter, view)", "true"),
        AN_UNFIT_NODE_NEVER_RUNS_FOR_ELECTION(
                "nobody is elected",
                RULE,
                "&& view.sample().leaderlessMillis() < DEFER_MILLIS",
                "");

        private final String finding;

        @SuppressWarnings("ImmutableEnumChecker") // It copies its list.
        private final SourceChange change;

        Bug(String finding, String file, String... replacements) {
            this.finding = finding;
            change = new SourceChange(file, replacements);
        }

        public SourceChange change() {
            return change;
        }
    }

    private static final class MutatedRule extends ReloadingLoader {
        MutatedRule(Map<String, byte[]> changed) {
            super(
                    "io[.]raftlock[.]server[.]raft[.]progress[.].*",
                    changed,
                    UnaryOperator.identity());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPlantedBugIsFound(Bug bug) throws Exception {
        ClassLoader mutated =
                new MutatedRule(bug.change().compiled(Path.of("src", "main", "java")));
        Method search =
                mutated.loadClass(getClass().getName()).getDeclaredMethod("search", String.class);
        search.setAccessible(true); // One package in two loaders is two packages.

        assertThat((Optional<?>) search.invoke(null, bug.finding)).isPresent();
    }

    static Optional<String> search(String finding) {
        return Enumeration.violations(
                        Stream.concat(
                                Enumeration.scenarios(3, Links.ZONE),
                                Enumeration.scenarios(5, Links.ZONE)
                                        .filter(Scenario::hasHealthyMajority)))
                .filter(violation -> violation.contains(finding))
                .findFirst();
    }
}
