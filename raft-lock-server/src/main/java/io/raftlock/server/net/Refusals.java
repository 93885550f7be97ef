package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.Verdict;

/**
 * How the leader refuses a numbered request that it keeps out of the log. A refusal promises that
 * the request has no effect, but another attempt under its number may be in the log, or still on
 * the network. So the request is replaced by a cancel of nothing under the same number. The first
 * attempt to be applied decides, and all others get its answer.
 */
final class Refusals {
    private static final long NO_ACQUIRE = 0;

    private Refusals() {}

    static Command inPlaceOf(Request.Numbered request) {
        return Command.of(
                new Request.CancelAcquire(
                        request.session(), request.number(), request.answeredUpTo(), NO_ACQUIRE));
    }

    /** Whether this or an earlier leader has refused the command's number in this way. */
    static boolean isRefusal(Command.Numbered command, Verdict verdict) {
        return verdict instanceof Verdict.Done done
                && done.outcome() instanceof Outcome.Cancelled
                && !(command.request() instanceof Request.CancelAcquire);
    }

    /**
     * Explains a refusal. The log does not say why it was made, so lack of memory is assumed
     * wherever it can be the reason.
     */
    static Response reasonFor(Command.Numbered command) {
        return MemoryGuard.mostBytesAdded(command) > 0
                ? new Response.Refused(ErrorCode.LIMIT_REACHED, RefusalText.MEMORY_FULL)
                : new Response.Refused(ErrorCode.UNSUPPORTED_VERSION, RefusalText.NODE_TOO_OLD);
    }
}
