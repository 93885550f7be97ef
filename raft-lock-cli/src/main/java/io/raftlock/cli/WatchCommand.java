package io.raftlock.cli;

import io.raftlock.server.config.DurationText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Polls a lock and prints its changes. */
@Command(
        name = "watch",
        description = {
            "Prints a line whenever the holders or waiters of a lock change.",
            "It polls, so it can miss holds that are shorter than the interval."
        },
        footer = {"  raft-lock watch orders/42", "  raft-lock watch nightly --until-free --json"},
        mixinStandardHelpOptions = true)
final class WatchCommand extends OneLockCommand {
    private static final Duration MIN_INTERVAL = Duration.ofMillis(10);

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "How often to poll (default: 200ms).")
    private Duration interval = Duration.ofMillis(200);

    @Option(
            names = "--until-free",
            description = "Exit when nobody holds the lock or waits for it.")
    private boolean isUntilFree;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        if (interval.compareTo(MIN_INTERVAL) < 0) {
            throw new CommandException(
                    "--interval: found %s, expected at least %s"
                            .formatted(
                                    DurationText.format(interval),
                                    DurationText.format(MIN_INTERVAL)));
        }
        String secret = cluster.adminSecretIfAny();
        LockView view = LockView.fetchWithStoredState(leader, secret, name);
        while (true) {
            String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
            output.out()
                    .println(
                            output.isJson()
                                    ? JsonText.line(view.json().put("time", time))
                                    : time + "  " + view.summaryLine());
            if (output.isClosed()) {
                return ExitCode.OUTPUT_CLOSED;
            }
            if (isUntilFree && view.isFree()) {
                return ExitCode.OK;
            }
            view = awaitChange(leader, secret, view);
        }
    }

    /**
     * Polls until the lock changes. Keeps polling while there is no leader, since that is when
     * operators tend to watch.
     */
    private LockView awaitChange(LeaderCalls leader, String secret, LockView lastView)
            throws InterruptedException {
        while (true) {
            Thread.sleep(interval);
            try {
                LockView currentView = LockView.fetchWithStoredState(leader, secret, name);
                if (!currentView.lock().equals(lastView.lock())
                        || !currentView.stored().equals(lastView.stored())) {
                    return currentView;
                }
            } catch (CommandException failure) {
                if (failure.exitCode() != ExitCode.NO_LEADER) {
                    throw failure;
                }
                output.warn(String.valueOf(failure.getMessage()));
            }
        }
    }
}
