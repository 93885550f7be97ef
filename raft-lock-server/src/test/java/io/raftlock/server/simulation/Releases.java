package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.server.simulation.Beliefs.Belief;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** The releases that a program has not waited for: its later calls must not see their holds. */
final class Releases {
    private record Release(Belief hold, long number) {}

    private final World world;
    private final List<Release> releases = new ArrayList<>();
    private long count;

    Releases(World world) {
        this.world = world;
    }

    void add(Belief released) {
        releases.removeIf(each -> !each.hold.awaitsRelease());
        if (released.awaitsRelease()) {
            releases.add(new Release(released, ++count));
            world.count(Feature.ASYNC_RELEASE);
        }
    }

    /** Returns how many there have been, which a call notes when it begins. */
    long count() {
        return count;
    }

    /** A single try has found its lock taken. */
    void checkTaken(Call call) {
        requireNone(
                call.earlierReleases,
                hold ->
                        call.isExclusive
                                && hold.call.isExclusive
                                && !Collections.disjoint(call.names, hold.call.names),
                "a try");
    }

    /** A wait was refused as a deadlock. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    void checkDeadlock(Call call) {
        requireNone(call.earlierReleases, hold -> hold.call.caller == call.caller, "a wait");
    }

    /** A query that began after that many releases has been answered. */
    void checkQuery(long earlier) {
        requireNone(earlier, hold -> true, "a query");
    }

    private void requireNone(long earlier, Predicate<Belief> matters, String what) {
        for (Release release : releases) {
            require(
                    !(release.number <= earlier
                            && matters.test(release.hold)
                            && release.hold.awaitsRelease()),
                    "%s overtakes the release of %s",
                    what,
                    release.hold);
        }
    }
}
