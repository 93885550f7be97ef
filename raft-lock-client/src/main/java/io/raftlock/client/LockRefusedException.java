package io.raftlock.client;

/** The cluster, or the client itself, refused the call. It had no effect. */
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
