package io.raftlock.chaos.ledger;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A numbered request of a session, with all its positions in the log. Clients retry requests
 * without an answer.
 */
public final class NumberedCommand {
    /** The outcome at one position. */
    public record Application(long position, Outcome outcome) {}

    private final Command.Numbered command;
    private final List<Application> applications = new ArrayList<>(1);

    NumberedCommand(Command.Numbered command) {
        this.command = command;
    }

    void add(long position, Outcome outcome) {
        applications.add(new Application(position, outcome));
    }

    public Command.Numbered command() {
        return command;
    }

    public long session() {
        return command.request().session().value();
    }

    public long number() {
        return command.request().number();
    }

    /** Returns all positions with their outcomes, in order. There is at least one. */
    public List<Application> applications() {
        return Collections.unmodifiableList(applications);
    }

    /** Returns the first position, at which the request took effect if it had one. */
    public Application first() {
        return applications.get(0);
    }

    /** Whether the request has been performed, so that retries get the same response. */
    boolean isPerformed() {
        return applications.stream().anyMatch(each -> !isPutOff(each.outcome()));
    }

    private static boolean isPutOff(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused
                && (refused.code() == ErrorCode.TOO_MANY_REQUESTS
                        || refused.code() == ErrorCode.MALFORMED
                        || refused.code() == ErrorCode.SESSION_EXPIRED);
    }

    /** Returns the id of the call if this is an acquire with an id in its metadata, else 0. */
    public long call() {
        if (command.request() instanceof Request.Acquire acquire) {
            return callOf(acquire.lock().metadata());
        }
        return command.request() instanceof Request.TakeUp takeUp
                ? callOf(takeUp.lock().metadata())
                : 0;
    }

    /** Parses the id of a call from the metadata of its acquire. Returns 0 if there is none. */
    static long callOf(String metadata) {
        try {
            return Long.parseLong(metadata);
        } catch (NumberFormatException foreign) {
            return 0;
        }
    }
}
