package io.raftlock.client;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Changes what no session owns: permits of semaphores, and latches. Any thread. */
final class Commands {
    private final Loop loop;
    private final SessionKeeper keeper;
    private final Duration requestTimeout;
    private final Supplier<ClusterUnavailableException> unavailable;

    /**
     * @param requestTimeout how long to look for the cluster
     * @param unavailable why the cluster could not be reached
     */
    Commands(
            Loop loop,
            SessionKeeper keeper,
            Duration requestTimeout,
            Supplier<ClusterUnavailableException> unavailable) {
        this.loop = loop;
        this.keeper = keeper;
        this.requestTimeout = requestTimeout;
        this.unavailable = unavailable;
    }

    /**
     * Has the cluster carry out a command once, and returns the answer. Regardless of interrupts.
     *
     * @throws ClusterUnavailableException if the command could not be sent in time: it has no
     *     effect
     * @throws OutcomeUnknownException if it was sent and there is no answer in time
     * @throws LockRefusedException if the cluster refuses it
     */
    Response run(LockName name, CommandCall.Factory request) {
        return accepted(name, ask(name, request));
    }

    /** As {@link #run}, for a command that sets a lifetime. */
    Response runWithLifetime(LockName name, CommandCall.Factory request) {
        return accepted(name, understood("set a lifetime for", name, ask(name, request)));
    }

    /**
     * Deletes a latch, or the number that a resize has set. Fails as {@link #run} does.
     *
     * @return false if there was none
     */
    boolean delete(LockName name, LockMode.Kind kind) {
        Response answer =
                ask(
                        name,
                        (session, number, answeredUpTo) ->
                                new Request.Delete(session, number, answeredUpTo, name, kind));
        if (isRefusal(answer, ErrorCode.NOT_HOLDER)) {
            return false;
        }
        String action = kind == LockMode.Kind.LATCH ? "delete the latch" : "reset the semaphore";
        Response unused = accepted(name, understood(action, name, answer));
        return true;
    }

    private static Response understood(String action, LockName name, Response answer) {
        if (isRefusal(answer, ErrorCode.UNSUPPORTED_VERSION)) {
            throw Messages.tooOld(action, name);
        }
        return answer;
    }

    private static Response accepted(LockName name, Response answer) {
        if (answer instanceof Response.Refused refused) {
            throw Messages.refusal(name, refused);
        }
        return answer;
    }

    private static boolean isRefusal(Response answer, ErrorCode code) {
        return answer instanceof Response.Refused refused && refused.code() == code;
    }

    private Response ask(LockName name, CommandCall.Factory request) {
        Calls.requireOffLoop(loop);
        CommandCall call = new CommandCall(name, request, CallPromise.forThisThread());
        try {
            call.begin(loop, () -> keeper.command(call));
            call.promise().await(loop, loop.nanoTime() + Arguments.saturatedNanos(requestTimeout));
            if (call.promise().giveUp()) {
                throw withdraw(call) ? unavailable.get() : Messages.commandUnconfirmed(name);
            }
        } catch (RejectedExecutionException closed) {
            throw Messages.closed();
        }
        return call.promise().get();
    }

    /** Returns the time by the client's clock, which tests replace. */
    long nanoTime() {
        return loop.nanoTime();
    }

    /** Returns false if the command was sent, so that it may still take effect. */
    private boolean withdraw(CommandCall call) {
        CallPromise<Boolean> withdrawn = CallPromise.forThisThread();
        loop.execute(() -> withdrawn.complete(keeper.withdraw(call)));
        withdrawn.await(loop, loop.nanoTime() + Arguments.saturatedNanos(requestTimeout));
        return !withdrawn.giveUp() && withdrawn.get();
    }
}
