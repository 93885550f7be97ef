package io.raftlock.server.format;

import static io.raftlock.server.format.DiskCodec.DISK;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.KeyLimits;

import java.io.IOException;

/**
 * Encodes and decodes commands. A command is written as the components of its {@link
 * Command.Kind#body()}, so a new kind needs no code here. The exceptions are:
 *
 * <ul>
 *   <li>acquires, whose options {@link OptionsCodec} encodes;
 *   <li>older kinds, which write only the first components of a record that has since grown;
 *   <li>releases and key transactions, which are so frequent that reflection would be too slow.
 * </ul>
 */
final class CommandCodec {
    private CommandCodec() {}

    static void write(FieldWriter out, Command command) throws IOException {
        Object body = command instanceof Command.Numbered numbered ? numbered.request() : command;
        switch (command.kind()) {
            case ACQUIRE -> writeAcquire(out, (Request.Acquire) body);
            case ACQUIRE_WITH_OPTIONS, ACQUIRE_WITH_CACHING, ACQUIRE_ABOVE_DECLARED ->
                    writeWithOptions(out, (Request.Acquire) body);
            case RELEASE -> writeRelease(out, (Request.Release) body);
            case TRANSACT -> TransactCodec.write(out, (Request.Transact) body);
            case OPEN_SESSION -> DISK.writeFirst(out, body, 3);
            case OPEN_SESSION_OF_USER -> {
                out.writeLong(((Command.OpenSession) body).user());
                DISK.writeFirst(out, body, 3);
            }
            case CHANGE_USER, FORCE_DELETE -> DISK.writeFirst(out, body, 1);
            case FORCE_RELEASE -> DISK.writeFirst(out, body, 4);
            case RESIZE_SEMAPHORE -> DISK.writeFirst(out, body, 5);
            case COUNT_DOWN -> DISK.writeFirst(out, body, 6);
            case SET_KEY_LIMITS -> DISK.writeFirst(out, ((Command.SetKeyLimits) body).limits(), 2);
            case ATTRIBUTED -> writeAttributed(out, (Command.Attributed) body);
            default -> DISK.write(out, body);
        }
    }

    static Command read(int code, FieldReader in) throws IOException {
        Command.Kind kind = Command.Kind.find(code);
        if (kind == null) {
            throw new UnreadableException("unknown command code " + code);
        }
        Object body =
                switch (kind) {
                    case ACQUIRE -> readAcquire(in, OptionsCodec.Options.NONE);
                    case ACQUIRE_WITH_OPTIONS -> readAcquire(in, OptionsCodec.read(in));
                    case ACQUIRE_WITH_CACHING, ACQUIRE_ABOVE_DECLARED ->
                            readAcquire(in, OptionsCodec.readWithCaching(in));
                    case RELEASE -> readRelease(in);
                    case TRANSACT -> TransactCodec.read(in);
                    case OPEN_SESSION -> DISK.readFirst(in, Command.OpenSession.class, 3);
                    case OPEN_SESSION_OF_USER -> readOpenSessionOfUser(in);
                    case CHANGE_USER, FORCE_DELETE -> DISK.readFirst(in, kind.body(), 1);
                    case FORCE_RELEASE -> DISK.readFirst(in, Command.ForceRelease.class, 4);
                    case RESIZE_SEMAPHORE -> DISK.readFirst(in, kind.body(), 5);
                    case COUNT_DOWN -> DISK.readFirst(in, kind.body(), 6);
                    case SET_KEY_LIMITS ->
                            new Command.SetKeyLimits(DISK.readFirst(in, KeyLimits.class, 2));
                    case ATTRIBUTED -> readAttributed(in);
                    default -> DISK.read(in, kind.body());
                };
        return body instanceof Request.Numbered request ? Command.of(request) : (Command) body;
    }

    /** Writes the user who sent a command and the reason given, followed by the command itself. */
    private static void writeAttributed(FieldWriter out, Command.Attributed attributed)
            throws IOException {
        DISK.writeFirst(out, attributed, 2);
        out.writeByte(attributed.command().kind().code());
        write(out, attributed.command());
    }

    private static Command readAttributed(FieldReader in) throws IOException {
        String user = in.readText();
        String reason = in.readText();
        int code = in.readByte();
        Command.Kind kind = Command.Kind.find(code);
        if (kind == null || !Command.Attributed.mayCarry(kind)) {
            throw new UnreadableException("command code " + code + " cannot be attributed");
        }
        return new Command.Attributed(user, reason, read(code, in));
    }

    private static Command readOpenSessionOfUser(FieldReader in) throws IOException {
        long user = in.readLong();
        Command.OpenSession open = DISK.readFirst(in, Command.OpenSession.class, 3);
        return new Command.OpenSession(open.secret(), open.ttlMillis(), open.metadata(), user);
    }

    private static void writeAcquire(FieldWriter out, Request.Acquire acquire) throws IOException {
        LockRequest lock = acquire.lock();
        writeSessionHeader(out, acquire);
        out.writeName(lock.name());
        out.writeLong(lock.owner());
        out.writeBoolean(acquire.queue());
        out.writeLong(lock.maxHoldMillis());
        out.writeText(lock.metadata());
    }

    private static void writeWithOptions(FieldWriter out, Request.Acquire acquire)
            throws IOException {
        OptionsCodec.write(out, acquire.lock(), acquire.extras());
        writeAcquire(out, acquire);
    }

    private static Request.Acquire readAcquire(FieldReader in, OptionsCodec.Options options)
            throws IOException {
        SessionId session = in.readSession();
        long number = in.readLong();
        long answeredUpTo = in.readLong();
        LockName name = in.readName();
        long owner = in.readLong();
        boolean queue = in.readBoolean();
        LockRequest lock =
                new LockRequest(
                        name, owner, in.readLong(), in.readText(), options.mode(), options.terms());
        return new Request.Acquire(session, number, answeredUpTo, queue, lock, options.extras());
    }

    private static void writeRelease(FieldWriter out, Request.Release release) throws IOException {
        writeSessionHeader(out, release);
        out.writeName(release.name());
        out.writeLong(release.owner());
        out.writeLong(release.token());
    }

    private static Request.Release readRelease(FieldReader in) throws IOException {
        return new Request.Release(
                in.readSession(),
                in.readLong(),
                in.readLong(),
                in.readName(),
                in.readLong(),
                in.readLong());
    }

    /**
     * Writes a take-up, which acquires a detached lock: the token and secret of the detached hold,
     * followed by an acquire that does not queue.
     */
    static void writeTakeUp(FieldWriter out, Request.TakeUp takeUp) throws IOException {
        out.writeLong(takeUp.token());
        out.writeLong(takeUp.secret());
        writeWithOptions(out, takeUp.acquire());
    }

    static Request.TakeUp readTakeUp(FieldReader in) throws IOException {
        long token = in.readLong();
        long secret = in.readLong();
        Request.Acquire acquire = readAcquire(in, OptionsCodec.read(in));
        if (Command.of(acquire).kind() == Command.Kind.ACQUIRE_ABOVE_DECLARED) {
            // Older nodes cannot decode a take-up of more permits than the client declares for the
            // semaphore. Reject it here too, because all nodes must decode an entry identically.
            throw new UnreadableException("a take-up of more permits than are declared");
        }
        return Request.TakeUp.of(acquire, token, secret);
    }

    /** Writes the fields that all numbered requests have in common. */
    static void writeSessionHeader(FieldWriter out, Request.Numbered request) throws IOException {
        out.writeLong(request.session().value());
        out.writeLong(request.number());
        out.writeLong(request.answeredUpTo());
    }
}
