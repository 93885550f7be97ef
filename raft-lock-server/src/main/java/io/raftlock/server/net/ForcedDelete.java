package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** An operator's deletion of several names: a command for each, and one result for all. */
final class ForcedDelete {
    /**
     * @param deleted names of which something was deleted
     * @param unknown names of which something may have been deleted
     * @param failure the verdict to answer with if not all commands were applied, or null
     */
    record Result(List<LockName> deleted, List<LockName> unknown, @Nullable Verdict failure) {}

    private final List<LockName> deleted = new ArrayList<>();
    private final List<LockName> unknown = new ArrayList<>();
    private final Consumer<Result> listener;
    private @Nullable Verdict failure;
    private int outstanding;

    private ForcedDelete(int outstanding, Consumer<Result> listener) {
        this.outstanding = outstanding;
        this.listener = listener;
    }

    /**
     * @param names at least one
     * @param listener called once, on the thread of the last verdict
     */
    static void propose(
            ReplicatedLog log,
            List<LockName> names,
            UnaryOperator<Command> attribution,
            Consumer<Result> listener) {
        ForcedDelete all = new ForcedDelete(names.size(), listener);
        for (LockName name : names) {
            log.offer(
                    attribution.apply(new Command.ForceDelete(name)),
                    verdict -> all.settled(name, verdict));
        }
        log.appendOffered();
    }

    private synchronized void settled(LockName name, Verdict verdict) {
        if (!(verdict instanceof Verdict.Done done)) {
            failure = verdict;
            if (!verdict.isWithoutEffect()) {
                unknown.add(name);
            }
        } else if (done.outcome() instanceof Outcome.Done) {
            deleted.add(name);
        }
        outstanding--;
        if (outstanding == 0) {
            boolean isPartial = failure != null && !(deleted.isEmpty() && unknown.isEmpty());
            listener.accept(
                    new Result(
                            deleted,
                            unknown,
                            isPartial
                                    ? new Verdict.Unknown(
                                            "some of the names may not have been deleted")
                                    : failure));
        }
    }
}
