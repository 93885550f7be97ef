package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A forced deletion of several names. Proposes one command per name and combines the results. */
final class ForcedDelete {
    /**
     * The combined result.
     *
     * @param deleted the names whose state was deleted
     * @param unknown the names whose outcome is unknown
     * @param failure the verdict to report if not all commands were applied, or null
     */
    record Result(List<LockName> deleted, List<LockName> unknown, @Nullable Verdict failure) {}

    private final List<LockName> deleted = new ArrayList<>();
    private final List<LockName> unknown = new ArrayList<>();
    private final Consumer<Result> listener;
    private @Nullable Verdict failure;
    private int pendingVerdicts;

    private ForcedDelete(int pendingVerdicts, Consumer<Result> listener) {
        this.pendingVerdicts = pendingVerdicts;
        this.listener = listener;
    }

    /**
     * Proposes the deletion of each name.
     *
     * @param names the names to delete; must not be empty
     * @param listener called once, on the thread that delivers the last verdict
     */
    static void propose(
            ReplicatedLog log,
            List<LockName> names,
            Function<LockName, Command> command,
            Consumer<Result> listener) {
        ForcedDelete deletion = new ForcedDelete(names.size(), listener);
        for (LockName name : names) {
            log.offer(command.apply(name), verdict -> deletion.recordVerdict(name, verdict));
        }
        log.appendOffered();
    }

    private synchronized void recordVerdict(LockName name, Verdict verdict) {
        if (!(verdict instanceof Verdict.Done done)) {
            failure = verdict;
            if (!verdict.isWithoutEffect()) {
                unknown.add(name);
            }
        } else if (done.outcome() instanceof Outcome.Done) {
            deleted.add(name);
        } else if (done.outcome() instanceof Outcome.Refused refused
                && refused.code() != ErrorCode.NOT_HOLDER) {
            failure = verdict;
        }
        pendingVerdicts--;
        if (pendingVerdicts == 0) {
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
