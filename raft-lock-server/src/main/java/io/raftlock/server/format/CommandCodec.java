package io.raftlock.server.format;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.User;

import java.io.IOException;

/** Commands as bytes. The codes are in logs on disk, so none is ever reused. */
final class CommandCodec {
    private static final int MALFORMED = 0;
    private static final int OPEN_SESSION = 1;
    private static final int CLOSE_SESSION = 2;
    private static final int EXPIRE_SESSION = 3;
    private static final int ACQUIRE = 4;
    private static final int CANCEL_ACQUIRE = 5;
    private static final int RELEASE = 6;
    private static final int EXPIRE_HOLD = 7;
    private static final int STAMP = 8;
    private static final int CHECKPOINT_TTL = 9;
    private static final int RESET_TTL = 10;
    private static final int RAISE_FORMAT = 11;
    private static final int SET_MEMBERSHIP = 12;
    private static final int ACQUIRE_WITH_OPTIONS = 13;
    private static final int EXTEND_HOLD = 14;
    private static final int DETACH_HOLD = 15;
    private static final int TAKE_UP = 16;
    private static final int RESIZE_SEMAPHORE = 17;
    private static final int COUNT_DOWN = 18;
    private static final int OPEN_SESSION_OF_USER = 19;
    private static final int CHANGE_USER = 20;
    private static final int ACQUIRE_WITH_CACHING = 21;
    private static final int RENEW_TOKENS = 22;
    private static final int FORCE_RELEASE = 23;
    private static final int SET_QUOTA = 24;
    private static final int ACQUIRE_ABOVE_DECLARED = 25;
    private static final int RESIZE_WITH_LIFETIME = 26;
    private static final int COUNT_DOWN_WITH_LIFETIME = 27;
    private static final int DELETE = 28;
    private static final int FORCE_DELETE = 29;
    private static final int FORCE_RELEASE_OF_SESSION = 30;
    private static final int SET_QUOTA_OF_STORED = 31;
    private static final int RESTART_GRACE = 32;

    private CommandCodec() {}

    static int code(Command.Kind kind) {
        return switch (kind) {
            case OPEN_SESSION -> OPEN_SESSION;
            case OPEN_SESSION_OF_USER -> OPEN_SESSION_OF_USER;
            case CHANGE_USER -> CHANGE_USER;
            case CLOSE_SESSION -> CLOSE_SESSION;
            case EXPIRE_SESSION -> EXPIRE_SESSION;
            case CHECKPOINT_TTL -> CHECKPOINT_TTL;
            case RESET_TTL -> RESET_TTL;
            case ACQUIRE -> ACQUIRE;
            case ACQUIRE_WITH_OPTIONS -> ACQUIRE_WITH_OPTIONS;
            case EXTEND_HOLD -> EXTEND_HOLD;
            case DETACH_HOLD -> DETACH_HOLD;
            case TAKE_UP -> TAKE_UP;
            case RESIZE_SEMAPHORE -> RESIZE_SEMAPHORE;
            case COUNT_DOWN -> COUNT_DOWN;
            case CANCEL_ACQUIRE -> CANCEL_ACQUIRE;
            case RELEASE -> RELEASE;
            case EXPIRE_HOLD -> EXPIRE_HOLD;
            case STAMP -> STAMP;
            case RAISE_FORMAT -> RAISE_FORMAT;
            case SET_MEMBERSHIP -> SET_MEMBERSHIP;
            case ACQUIRE_WITH_CACHING -> ACQUIRE_WITH_CACHING;
            case RENEW_TOKENS -> RENEW_TOKENS;
            case FORCE_RELEASE -> FORCE_RELEASE;
            case SET_QUOTA -> SET_QUOTA;
            case ACQUIRE_ABOVE_DECLARED -> ACQUIRE_ABOVE_DECLARED;
            case RESIZE_WITH_LIFETIME -> RESIZE_WITH_LIFETIME;
            case COUNT_DOWN_WITH_LIFETIME -> COUNT_DOWN_WITH_LIFETIME;
            case DELETE -> DELETE;
            case FORCE_DELETE -> FORCE_DELETE;
            case FORCE_RELEASE_OF_SESSION -> FORCE_RELEASE_OF_SESSION;
            case SET_QUOTA_OF_STORED -> SET_QUOTA_OF_STORED;
            case RESTART_GRACE -> RESTART_GRACE;
            case MALFORMED -> MALFORMED;
        };
    }

    static void write(FieldWriter out, Command command) throws IOException {
        switch (command.kind()) {
            case OPEN_SESSION -> writeOpenSession(out, (Command.OpenSession) command);
            case OPEN_SESSION_OF_USER -> writeOpenOfUser(out, (Command.OpenSession) command);
            case CHANGE_USER -> UserCodec.write(out, ((Command.ChangeUser) command).change());
            case CLOSE_SESSION -> writeCloseSession(out, (Command.CloseSession) command);
            case EXPIRE_SESSION -> writeExpireSession(out, (Command.ExpireSession) command);
            case CHECKPOINT_TTL -> writeCheckpointTtl(out, (Command.CheckpointTtl) command);
            case RESET_TTL -> out.writeLong(((Command.ResetTtl) command).session().value());
            case ACQUIRE ->
                    writeAcquire(out, (Request.Acquire) ((Command.Numbered) command).request());
            case ACQUIRE_WITH_OPTIONS, ACQUIRE_WITH_CACHING, ACQUIRE_ABOVE_DECLARED ->
                    writeWithOptions(out, (Request.Acquire) ((Command.Numbered) command).request());
            case EXTEND_HOLD ->
                    writeExtendHold(
                            out, (Request.ExtendHold) ((Command.Numbered) command).request());
            case DETACH_HOLD ->
                    writeDetachHold(
                            out, (Request.DetachHold) ((Command.Numbered) command).request());
            case TAKE_UP ->
                    writeTakeUp(out, (Request.TakeUp) ((Command.Numbered) command).request());
            case RESIZE_SEMAPHORE, RESIZE_WITH_LIFETIME ->
                    StoredCodec.write(
                            out,
                            (Request.ResizeWithLifetime) ((Command.Numbered) command).request());
            case COUNT_DOWN, COUNT_DOWN_WITH_LIFETIME ->
                    StoredCodec.write(
                            out,
                            (Request.CountDownWithLifetime) ((Command.Numbered) command).request());
            case DELETE ->
                    StoredCodec.write(out, (Request.Delete) ((Command.Numbered) command).request());
            case FORCE_DELETE -> out.writeName(((Command.ForceDelete) command).name());
            case CANCEL_ACQUIRE ->
                    writeCancelAcquire(
                            out, (Request.CancelAcquire) ((Command.Numbered) command).request());
            case RELEASE ->
                    writeRelease(out, (Request.Release) ((Command.Numbered) command).request());
            case EXPIRE_HOLD -> writeExpireHold(out, (Command.ExpireHold) command);
            case RAISE_FORMAT -> out.writeByte(((Command.RaiseFormat) command).format());
            case SET_MEMBERSHIP ->
                    MembershipCodec.write(out, ((Command.SetMembership) command).membership());
            case RENEW_TOKENS ->
                    RecallCodec.write(
                            out, (Request.RenewTokens) ((Command.Numbered) command).request());
            case FORCE_RELEASE, FORCE_RELEASE_OF_SESSION ->
                    RecallCodec.write(out, (Command.ForceRelease) command);
            case SET_QUOTA, SET_QUOTA_OF_STORED ->
                    QuotaCodec.write(out, ((Command.SetQuota) command).quota());
            case RESTART_GRACE -> writeRestartGrace(out, (Command.RestartGrace) command);
            case STAMP, MALFORMED -> {}
        }
    }

    static Command read(int code, FieldReader in) throws IOException {
        return switch (code) {
            case OPEN_SESSION -> readOpenSession(in, User.ANYONE.id());
            case OPEN_SESSION_OF_USER -> readOpenSession(in, in.readLong());
            case CHANGE_USER -> new Command.ChangeUser(UserCodec.readChange(in));
            case CLOSE_SESSION -> new Command.CloseSession(readSession(in), readSecret(in));
            case EXPIRE_SESSION -> new Command.ExpireSession(readSession(in), in.readLong());
            case ACQUIRE -> Command.of(readAcquire(in, OptionsCodec.Options.NONE));
            case ACQUIRE_WITH_OPTIONS -> Command.of(readAcquire(in, OptionsCodec.read(in)));
            case ACQUIRE_WITH_CACHING, ACQUIRE_ABOVE_DECLARED ->
                    Command.of(readAcquire(in, OptionsCodec.readWithCaching(in)));
            case RENEW_TOKENS -> RecallCodec.readRenewTokens(in);
            case FORCE_RELEASE -> RecallCodec.readForceRelease(in, false);
            case FORCE_RELEASE_OF_SESSION -> RecallCodec.readForceRelease(in, true);
            case SET_QUOTA, SET_QUOTA_OF_STORED -> new Command.SetQuota(QuotaCodec.read(in));
            case EXTEND_HOLD -> readExtendHold(in);
            case DETACH_HOLD -> readDetachHold(in);
            case TAKE_UP -> readTakeUp(in);
            case RESIZE_SEMAPHORE -> StoredCodec.readResize(in, false);
            case RESIZE_WITH_LIFETIME -> StoredCodec.readResize(in, true);
            case COUNT_DOWN -> StoredCodec.readCountDown(in, false);
            case COUNT_DOWN_WITH_LIFETIME -> StoredCodec.readCountDown(in, true);
            case DELETE -> StoredCodec.readDelete(in);
            case FORCE_DELETE -> new Command.ForceDelete(in.readName());
            case CANCEL_ACQUIRE -> readCancelAcquire(in);
            case RELEASE -> readRelease(in);
            case EXPIRE_HOLD -> new Command.ExpireHold(in.readName(), in.readLong());
            case STAMP -> new Command.Stamp();
            case CHECKPOINT_TTL ->
                    new Command.CheckpointTtl(readSession(in), in.readLong(), in.readLong());
            case RESET_TTL -> new Command.ResetTtl(readSession(in));
            case RAISE_FORMAT -> new Command.RaiseFormat(in.readByte());
            case RESTART_GRACE -> new Command.RestartGrace(in.readLong(), in.readLong());
            case SET_MEMBERSHIP -> new Command.SetMembership(MembershipCodec.read(in));
            case MALFORMED -> new Command.Malformed();
            default -> throw new UnreadableException("unknown command code " + code);
        };
    }

    private static void writeOpenSession(FieldWriter out, Command.OpenSession open)
            throws IOException {
        writeSecret(out, open.secret());
        out.writeLong(open.ttlMillis());
        writeMetadata(out, open.metadata());
    }

    private static void writeOpenOfUser(FieldWriter out, Command.OpenSession open)
            throws IOException {
        out.writeLong(open.user());
        writeOpenSession(out, open);
    }

    private static Command readOpenSession(FieldReader in, long user) throws IOException {
        return new Command.OpenSession(readSecret(in), in.readLong(), readMetadata(in), user);
    }

    private static void writeCloseSession(FieldWriter out, Command.CloseSession close)
            throws IOException {
        out.writeLong(close.session().value());
        writeSecret(out, close.secret());
    }

    private static void writeExpireSession(FieldWriter out, Command.ExpireSession expire)
            throws IOException {
        out.writeLong(expire.session().value());
        out.writeLong(expire.lastCommand());
    }

    private static void writeCheckpointTtl(FieldWriter out, Command.CheckpointTtl checkpoint)
            throws IOException {
        out.writeLong(checkpoint.session().value());
        out.writeLong(checkpoint.lastCommand());
        out.writeLong(checkpoint.silentMillis());
    }

    private static void writeAcquire(FieldWriter out, Request.Acquire acquire) throws IOException {
        LockRequest lock = acquire.lock();
        writeNumbered(out, acquire);
        out.writeName(lock.name());
        out.writeLong(lock.owner());
        out.writeBoolean(acquire.queue());
        out.writeLong(lock.maxHoldMillis());
        out.writeText(lock.metadata());
    }

    private static void writeWithOptions(FieldWriter out, Request.Acquire acquire)
            throws IOException {
        OptionsCodec.write(out, acquire.lock());
        writeAcquire(out, acquire);
    }

    private static Request.Acquire readAcquire(FieldReader in, OptionsCodec.Options options)
            throws IOException {
        SessionId session = readSession(in);
        long number = in.readLong();
        long answeredUpTo = in.readLong();
        LockName name = in.readName();
        long owner = in.readLong();
        boolean queue = in.readBoolean();
        LockRequest lock =
                new LockRequest(
                        name, owner, in.readLong(), in.readText(), options.mode(), options.terms());
        return new Request.Acquire(session, number, answeredUpTo, queue, lock);
    }

    private static void writeCancelAcquire(FieldWriter out, Request.CancelAcquire cancel)
            throws IOException {
        writeNumbered(out, cancel);
        out.writeLong(cancel.acquireNumber());
    }

    private static Command readCancelAcquire(FieldReader in) throws IOException {
        return Command.of(
                new Request.CancelAcquire(
                        readSession(in), in.readLong(), in.readLong(), in.readLong()));
    }

    private static void writeRelease(FieldWriter out, Request.Release release) throws IOException {
        writeNumbered(out, release);
        out.writeName(release.name());
        out.writeLong(release.owner());
        out.writeLong(release.token());
    }

    private static Command readRelease(FieldReader in) throws IOException {
        return Command.of(
                new Request.Release(
                        readSession(in),
                        in.readLong(),
                        in.readLong(),
                        in.readName(),
                        in.readLong(),
                        in.readLong()));
    }

    private static void writeExtendHold(FieldWriter out, Request.ExtendHold extend)
            throws IOException {
        writeNumbered(out, extend);
        out.writeName(extend.name());
        out.writeLong(extend.owner());
        out.writeLong(extend.token());
        out.writeLong(extend.holdMillis());
    }

    private static Command readExtendHold(FieldReader in) throws IOException {
        return Command.of(
                new Request.ExtendHold(
                        readSession(in),
                        in.readLong(),
                        in.readLong(),
                        in.readName(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong()));
    }

    private static void writeDetachHold(FieldWriter out, Request.DetachHold detach)
            throws IOException {
        writeNumbered(out, detach);
        out.writeName(detach.name());
        out.writeLong(detach.owner());
        out.writeLong(detach.token());
        out.writeLong(detach.reservedMillis());
        out.writeLong(detach.secret());
    }

    private static Command readDetachHold(FieldReader in) throws IOException {
        return Command.of(
                new Request.DetachHold(
                        readSession(in),
                        in.readLong(),
                        in.readLong(),
                        in.readName(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong()));
    }

    private static void writeTakeUp(FieldWriter out, Request.TakeUp takeUp) throws IOException {
        out.writeLong(takeUp.token());
        out.writeLong(takeUp.secret());
        writeWithOptions(
                out,
                new Request.Acquire(
                        takeUp.session(),
                        takeUp.number(),
                        takeUp.answeredUpTo(),
                        false,
                        takeUp.lock()));
    }

    private static Command readTakeUp(FieldReader in) throws IOException {
        long token = in.readLong();
        long secret = in.readLong();
        Request.Acquire acquire = readAcquire(in, OptionsCodec.read(in));
        if (Command.of(acquire).kind() == Command.Kind.ACQUIRE_ABOVE_DECLARED) {
            // Nodes that have only the older formats cannot read such a mode, and all must agree.
            throw new UnreadableException("a take-up of more permits than are declared");
        }
        return Command.of(
                new Request.TakeUp(
                        acquire.session(),
                        acquire.number(),
                        acquire.answeredUpTo(),
                        acquire.lock(),
                        token,
                        secret));
    }

    private static void writeExpireHold(FieldWriter out, Command.ExpireHold expire)
            throws IOException {
        out.writeName(expire.name());
        out.writeLong(expire.token());
    }

    static void writeNumbered(FieldWriter out, Request.Numbered command) throws IOException {
        out.writeLong(command.session().value());
        out.writeLong(command.number());
        out.writeLong(command.answeredUpTo());
    }

    // -- fields that are in snapshots too

    static SessionId readSession(FieldReader in) throws IOException {
        return new SessionId(in.readLong());
    }

    static void writeSecret(FieldWriter out, SessionSecret secret) throws IOException {
        out.writeLong(secret.high());
        out.writeLong(secret.low());
    }

    static SessionSecret readSecret(FieldReader in) throws IOException {
        return new SessionSecret(in.readLong(), in.readLong());
    }

    static void writeMetadata(FieldWriter out, ClientMetadata metadata) throws IOException {
        out.writeText(metadata.name());
        out.writeText(metadata.host());
        out.writeLong(metadata.pid());
    }

    static ClientMetadata readMetadata(FieldReader in) throws IOException {
        return new ClientMetadata(in.readText(), in.readText(), in.readLong());
    }

    private static void writeRestartGrace(FieldWriter out, Command.RestartGrace restart)
            throws IOException {
        out.writeLong(restart.tokenFloor());
        out.writeLong(restart.graceMillis());
    }
}
