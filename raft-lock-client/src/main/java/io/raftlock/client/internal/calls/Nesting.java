package io.raftlock.client.internal.calls;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ProtocolLimits;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Tracks each thread's nested holds, so that the thread's further acquires can bypass queued lock
 * sets that need a lock it already holds; see {@link ExtraTerm#NESTED_IN}. For use by any thread.
 *
 * <p>A hold is tracked only until it or any enclosing hold ends. Otherwise, a thread that keeps
 * acquiring grants and handing them to other threads could bypass a waiting lock set forever.
 */
final class Nesting {
    /**
     * Each thread's holds, outermost first. An entry is a {@link Hold} during {@link #runNestedIn},
     * and otherwise a {@link WeakReference} to one, because a thread may outlive the client and the
     * application.
     */
    private final ThreadLocal<List<Object>> stacks = ThreadLocal.withInitial(ArrayList::new);

    /**
     * Marks the call as nested in the current thread's innermost hold, unless the stack is full.
     *
     * <p>The mark is also omitted if the cluster can already attribute all of the thread's holds to
     * the caller. The cluster can attribute a hold that has the same owner as the call, and a
     * cached lock that the request lists as in use. Only an acquire that waits indefinitely sends
     * that list.
     */
    void setEnclosingHold(AcquireCall call) {
        List<Object> stack = stacks.get();
        Hold innermost = null;
        boolean hasUnattributedHold = false;
        for (int depth = 0; depth < stack.size(); depth++) {
            Object entry = stack.get(depth);
            Object referent = entry instanceof WeakReference<?> reference ? reference.get() : entry;
            if (!(referent instanceof Hold hold) || hold.hasEnded()) {
                truncate(stack, depth);
            } else {
                innermost = hold;
                hasUnattributedHold |=
                        hold.owner() != call.owner()
                                && (call.isTry() || !call.spec().inUse().contains(hold.number()));
            }
        }
        if (innermost != null && hasUnattributedHold && hasRoom(stack)) {
            call.nestIn(innermost);
        }
    }

    /**
     * Runs the dependent stages of an acquire's future, and treats any acquires that they make as
     * nested in the given hold.
     */
    boolean runNestedIn(Hold hold, BooleanSupplier dependents) {
        List<Object> stack = stacks.get();

        stack.add(hold);
        try {
            return dependents.getAsBoolean();
        } finally {
            truncate(stack, stack.indexOf(hold));
        }
    }

    /** Records the hold as the current thread's innermost, unless the stack is full. */
    void push(Hold hold) {
        List<Object> stack = stacks.get();
        if (hasRoom(stack)) {
            stack.add(new WeakReference<>(hold));
        }
    }

    /** Removes the entries from the given depth on. Does nothing if the depth is negative. */
    private static void truncate(List<Object> stack, int depth) {
        while (depth >= 0 && stack.size() > depth) {
            stack.removeLast();
        }
    }

    private static boolean hasRoom(List<Object> stack) {
        return stack.size() < ProtocolLimits.MAX_LOCKS_IN_SET;
    }
}
