package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;

import io.raftlock.server.log.Verdict;

/** Interprets the engine's status for an entry that it did not apply. */
public final class ApplyStatus {
    private static final String NOT_LEADER = "Is not leader";
    private static final String OTHER_TERM = "expected_term=";

    private ApplyStatus() {}

    /**
     * Returns the verdict on the entry's commands. The engine has one code for "not appended" and
     * for "appended, but the leader stepped down": only the text tells them apart. If the text is
     * not recognized, the outcome is reported as unknown.
     */
    public static Verdict verdict(Status status) {
        String text = String.valueOf(status.getErrorMsg());
        return switch (status.getRaftError()) {
            case EPERM ->
                    text.startsWith(NOT_LEADER) || text.startsWith(OTHER_TERM)
                            ? new Verdict.NotLeader()
                            : new Verdict.Unknown(text);
            case EBUSY -> new Verdict.Busy();
            case ENODESHUTDOWN -> new Verdict.NotLeader();
            default -> new Verdict.Unknown(RaftError.describeCode(status.getCode()) + ": " + text);
        };
    }
}
