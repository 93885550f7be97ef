package io.raftlock.client;

/** Thrown when the cluster, or the client itself, refuses a call. The call has no effect. */
public final class LockRefusedException extends LockException {
    private final RefusalCode code;

    LockRefusedException(RefusalCode code, String message) {
        super(message);
        this.code = code;
    }

    /** Returns the reason as a machine-readable code. */
    public RefusalCode code() {
        return code;
    }
}
