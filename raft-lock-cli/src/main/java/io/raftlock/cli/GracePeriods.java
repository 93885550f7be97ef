package io.raftlock.cli;

import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.lock.Snapshot;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/** What the commands that end holds have in common about their option {@code --grace}. */
final class GracePeriods {

    /** Describes the option for the commands that end sessions. */
    static final String OF_SESSIONS =
            "Pass the locks on after this time, even if a client has not heard. Use 0s for one that is dead.";

    private GracePeriods() {}

    /** Returns the option's value as requests carry it. */
    static long millis(@Nullable Duration grace) {
        if (grace == null) {
            return Request.ForceRelease.UNTIL_HEARD;
        }
        if (grace.compareTo(Duration.ofMillis(ProtocolLimits.MAX_HOLD_MILLIS)) > 0) {
            throw new CommandException(
                    "--grace: found %s, expected at most ten years"
                            .formatted(DurationText.format(grace)));
        }
        return grace.toMillis();
    }

    /** Returns whether an ended session keeps its locks for a while, and warns if not. */
    static boolean checkWaitsForClients(LeaderCalls leader, @Nullable Duration grace, Output output)
            throws InterruptedException {
        int format = leader.ask(new Request.DescribeNode(), Response.NodeInfo.class).format();
        if (format < Snapshot.ENDINGS_FORMAT && grace == null) {
            output.warn(
                    "before log format 10, the cluster cannot wait for a client to stop, so this is --grace 0s");
        }
        return format >= Snapshot.ENDINGS_FORMAT;
    }
}
