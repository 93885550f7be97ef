package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.Verdict;

/**
 * Makes the leader's refusal of a request final by recording it in the log.
 *
 * <p>A refusal promises that the request has no effect, but another attempt with the same request
 * number may be in the log or still on the network. The leader therefore replaces the request with
 * a no-op: a cancel that has the same number and names no acquire. Whichever command with that
 * number is applied first decides the outcome of all attempts.
 */
final class Refusals {
    private static final long NO_ACQUIRE = 0;

    private Refusals() {}

    /** Returns the no-op cancel to propose in place of the refused request. */
    static Command inPlaceOf(Request.Numbered request) {
        return Command.of(
                new Request.CancelAcquire(
                        request.session(), request.number(), request.answeredUpTo(), NO_ACQUIRE));
    }

    /** Returns whether this leader or an earlier one replaced the command with a no-op cancel. */
    static boolean isRefusal(Command.Numbered command, Verdict verdict) {
        return verdict instanceof Verdict.Done done
                && done.outcome() instanceof Outcome.Cancelled
                && !(command.request() instanceof Request.CancelAcquire);
    }

    /**
     * Explains a refusal. The log does not record the reason, so the memory limit is assumed for
     * any command that could grow the state, and an outdated node for any other command.
     */
    static Response reasonFor(Command.Numbered command) {
        return MemoryGuard.maxBytesAdded(command) > 0
                ? new Response.Refused(ErrorCode.LIMIT_REACHED, RefusalText.MEMORY_FULL)
                : new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, RefusalText.NODE_TOO_OLD);
    }
}
