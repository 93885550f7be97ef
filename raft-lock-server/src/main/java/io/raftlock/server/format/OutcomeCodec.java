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
        switch (outcome) {
            case Outcome.SessionOpened opened -> {
                out.writeByte(SESSION_OPENED);
                out.writeLong(opened.session().value());
                out.writeLong(opened.ttlMillis());
            }
            case Outcome.SessionClosed _ -> out.writeByte(SESSION_CLOSED);
            case Outcome.Granted granted -> {
                out.writeByte(GRANTED);
                out.writeLong(granted.token());
                out.writeLong(granted.deadlineMillis());
            }
            case Outcome.Queued queued -> {
                out.writeByte(QUEUED);
                out.writeInt(queued.position());
            }
            case Outcome.Cancelled _ -> out.writeByte(CANCELLED);
            case Outcome.Released _ -> out.writeByte(RELEASED);
            case Outcome.Refused refused -> writeRefused(out, refused.code(), refused.detail());
            case Outcome.Counted counted -> {
                out.writeByte(COUNTED);
                out.writeInt(counted.remaining());
            }
            case Outcome.Transacted _ -> {
                out.writeByte(TRANSACTED);
                DiskCodec.DISK.write(out, outcome);
            }
            case Outcome.Done _ -> out.writeByte(DONE);
            case Outcome.Overtaken _ -> out.writeByte(OVERTAKEN);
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

    private static void writeRefused(FieldWriter out, ErrorCode code, String detail)
            throws IOException {
        if (code == ErrorCode.DEADLOCK || detail.isEmpty()) {
            out.writeByte(REFUSED);
            out.writeShort(code.code());
            if (code == ErrorCode.DEADLOCK) {
                out.writeText(detail);
            }
        } else if (code == ErrorCode.LIMIT_REACHED) {
            out.writeByte(OVER_QUOTA);
            out.writeText(detail);
        } else {
            // The snapshot's format need not be checked, because the state machine stores such
            // refusals only in format 6 and later.
            out.writeByte(REFUSED_WITH_DETAIL);
            out.writeShort(code.code());
            out.writeText(detail);
        }
    }

    private static Outcome readRefused(FieldReader in) throws IOException {
        ErrorCode code = in.readErrorCode();
        return new Outcome.Refused(code, code == ErrorCode.DEADLOCK ? in.readText() : "");
    }
}
