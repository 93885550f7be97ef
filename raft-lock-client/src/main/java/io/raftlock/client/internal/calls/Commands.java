package io.raftlock.client.internal.calls;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.request.CommandCall;
import io.raftlock.client.internal.request.NumberedRequest;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.util.concurrent.RejectedExecutionException;

/**
 * Runs commands on state that no session owns: semaphore sizes and latches. For use by any thread.
 */
public final class Commands {
    private final SupervisedLoop loop;
    private final ClientContext context;
    private final AcquireRouter router;

    Commands(ClientContext context, AcquireRouter router) {
        this.loop = context.loop();
        this.context = context;
        this.router = router;
    }

    /**
     * Runs a command once in the cluster, and returns the response. Not interruptible.
     *
     * @throws ClusterUnavailableException if the command could not be sent in time: it has no
     *     effect
     * @throws OutcomeUnknownException if it was sent and there is no answer in time
     * @throws LockRefusedException if the cluster refuses it
     */
    public Response run(LockName name, CommandCall.Factory factory) {
        return requireAccepted(name, sendAndWait(name, factory));
    }

    /**
     * Deletes a latch, or undoes the resize of a semaphore. Fails as {@link #run} does.
     *
     * @return false if there was nothing to delete
     */
    public boolean delete(LockName name, LockMode.Kind kind) {
        Response answer =
                sendAndWait(
                        name,
                        (session, number, answeredUpTo) ->
                                new Request.Delete(session, number, answeredUpTo, name, kind));
        if (answer instanceof Response.Refused refused && refused.code() == ErrorCode.NOT_HOLDER) {
            return false;
        }
        Response _ = requireAccepted(name, answer);
        return true;
    }

    private static Response requireAccepted(LockName name, Response answer) {
        if (answer instanceof Response.Refused refused) {
            throw Errors.refusal(name, refused);
        }
        return answer;
    }

    private Response sendAndWait(LockName name, CommandCall.Factory factory) {
        loop.requireOffLoop();
        CommandCall call = new CommandCall(name, factory, CallPromise.forThisThread(loop));
        try {
            call.begin(
                    loop,
                    call.promise(),
                    () -> router.keeper().asyncReleases().afterOutstanding(call, () -> send(call)));
            call.promise().await(loop, context.requestDeadline());
            // giveUp() returns true only if the call is still unanswered, that is, it timed out.
            if (call.promise().giveUp()) {
                throw withdraw(call) ? context.unavailable() : Errors.commandUnconfirmed(name);
            }
        } catch (RejectedExecutionException closed) {
            throw Errors.closed();
        }
        return call.promise().get();
    }

    private void send(CommandCall call) {
        call.runOrFail(() -> router.keeper().command(call));
    }

    /** Returns the time by the client's clock, which tests replace. */
    public long nanoTime() {
        return loop.nanoTime();
    }

    /**
     * Withdraws an unsent command. Returns false if it may have been sent, and so may still take
     * effect.
     */
    private boolean withdraw(CommandCall call) {
        CallPromise<Boolean> withdrawal = CallPromise.forThisThread(loop);
        loop.execute(
                () -> {
                    router.keeper().asyncReleases().giveUp(call);
                    NumberedRequest.Session session = call.session();
                    withdrawal.complete(session == null || session.withdraw(call));
                });
        withdrawal.await(loop, context.requestDeadline());
        return !withdrawal.giveUp() && withdrawal.get();
    }
}
