package io.raftlock.server.format;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.server.lock.Outcome;

import java.io.IOException;

/** Encodes and decodes the outcomes that snapshots keep for retried requests. */
final class OutcomeCodec {
    private static final int SESSION_OPENED = 1;
    private static final int SESSION_CLOSED = 2;
    private static final int GRANTED = 3;
    private static final int QUEUED = 4;
    private static final int CANCELLED = 5;
    private static final int RELEASED = 6;
    private static final int REFUSED = 7;
    private static final int DONE = 8;

    /** The outcome of a leader's own command that was stale by the time it was applied. */
    private static final int OVERTAKEN = 9;

    /** The outcome that reports the remaining count of a latch. */
    private static final int COUNTED = 10;

    private static final int OVER_QUOTA = 11;
    private static final int REFUSED_WITH_DETAIL = 12;
    private static final int TRANSACTED = 13;

    private OutcomeCodec() {}

    static void write(FieldWriter out, Outcome outcome) throws IOException {
        if (outcome instanceof Outcome.Refused refused
                && refused.code() == ErrorCode.LIMIT_REACHED
                && !refused.detail().isEmpty()) {
            out.writeByte(OVER_QUOTA);
            out.writeText(refused.detail());
            return;
        }
        if (outcome instanceof Outcome.Refused refused
                && refused.code() != ErrorCode.DEADLOCK
                && !refused.detail().isEmpty()) {
            // The snapshot's format need not be checked, because the state machine stores such
            // refusals only in format 6 and later.
            out.writeByte(REFUSED_WITH_DETAIL);
            out.writeShort(refused.code().code());
            out.writeText(refused.detail());
            return;
        }
        out.writeByte(code(outcome.kind()));
        switch (outcome) {
            case Outcome.SessionOpened opened -> writeSessionOpened(out, opened);
            case Outcome.Granted granted -> writeGranted(out, granted);
            case Outcome.Queued queued -> out.writeInt(queued.position());
            case Outcome.Refused refused -> writeRefused(out, refused);
            case Outcome.Counted counted -> out.writeInt(counted.remaining());
            case Outcome.Transacted _ -> DiskCodec.DISK.write(out, outcome);
            case Outcome.SessionClosed _,
                    Outcome.Cancelled _,
                    Outcome.Released _,
                    Outcome.Done _,
                    Outcome.Overtaken _ -> {}
        }
    }

    static Outcome read(FieldReader in) throws IOException {
        int code = in.readByte();
        return switch (code) {
            case SESSION_OPENED -> new Outcome.SessionOpened(in.readSession(), in.readLong());
            case SESSION_CLOSED -> new Outcome.SessionClosed();
            case GRANTED -> new Outcome.Granted(in.readLong(), in.readLong());
            case QUEUED -> new Outcome.Queued(in.readCount());
            case CANCELLED -> new Outcome.Cancelled();
            case RELEASED -> new Outcome.Released();
            case REFUSED -> readRefused(in);
            case OVER_QUOTA -> new Outcome.Refused(ErrorCode.LIMIT_REACHED, in.readText());
            case REFUSED_WITH_DETAIL -> new Outcome.Refused(in.readErrorCode(), in.readText());
            case COUNTED -> new Outcome.Counted(in.readCount());
            case TRANSACTED -> DiskCodec.DISK.read(in, Outcome.Transacted.class);
            case DONE -> new Outcome.Done();
            case OVERTAKEN -> new Outcome.Overtaken();
            default -> throw new UnreadableException("unknown outcome code " + code);
        };
    }

    private static int code(Outcome.Kind kind) {
        return switch (kind) {
            case SESSION_OPENED -> SESSION_OPENED;
            case SESSION_CLOSED -> SESSION_CLOSED;
            case GRANTED -> GRANTED;
            case QUEUED -> QUEUED;
            case CANCELLED -> CANCELLED;
            case RELEASED -> RELEASED;
            case REFUSED -> REFUSED;
            case COUNTED -> COUNTED;
            case TRANSACTED -> TRANSACTED;
            case DONE -> DONE;
            case OVERTAKEN -> OVERTAKEN;
        };
    }

    private static void writeRefused(FieldWriter out, Outcome.Refused refused) throws IOException {
        out.writeShort(refused.code().code());
        if (refused.code() == ErrorCode.DEADLOCK) {
            out.writeText(refused.detail());
        }
    }

    private static Outcome readRefused(FieldReader in) throws IOException {
        ErrorCode code = in.readErrorCode();
        return new Outcome.Refused(code, code == ErrorCode.DEADLOCK ? in.readText() : "");
    }

    private static void writeSessionOpened(FieldWriter out, Outcome.SessionOpened opened)
            throws IOException {
        out.writeLong(opened.session().value());
        out.writeLong(opened.ttlMillis());
    }

    private static void writeGranted(FieldWriter out, Outcome.Granted granted) throws IOException {
        out.writeLong(granted.token());
        out.writeLong(granted.deadlineMillis());
    }
}
