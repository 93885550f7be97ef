package io.raftlock.protocol;

import static io.raftlock.protocol.ProtocolLimits.MAX_METADATA_BYTES;
import static io.raftlock.protocol.ProtocolLimits.MAX_NAME_BYTES;

import io.netty.buffer.ByteBuf;

/**
 * Encodes and decodes frames, without the length field in front. Golden files in the tests pin each
 * encoding. Decoding accepts any input, and throws {@link ProtocolException} if it is not a frame.
 */
public final class MessageCodec {
    /** Begins the first frame, so that a peer of another protocol is recognized at once. */
    private static final int MAGIC = 0x52464C4B;

    private MessageCodec() {}

    public static void encode(RequestFrame frame, ByteBuf out) {
        Request request = frame.request();
        out.writeByte(request.kind().code());
        out.writeShort(frame.group());
        out.writeLong(frame.callId());
        switch (request.kind()) {
            case HELLO -> write(out, (Request.Hello) request);
            case OPEN_SESSION -> write(out, (Request.OpenSession) request);
            case ATTACH -> write(out, (Request.Attach) request);
            case CLOSE_SESSION -> write(out, (Request.CloseSession) request);
            case KEEP_ALIVE -> write(out, (Request.KeepAlive) request);
            case ACQUIRE -> LockCodec.write(out, (Request.Acquire) request);
            case ACQUIRE_WITH_OPTIONS -> LockCodec.writeAll(out, (Request.Acquire) request);
            case EXTEND_HOLD -> LockCodec.write(out, (Request.ExtendHold) request);
            case DETACH_HOLD -> LockCodec.write(out, (Request.DetachHold) request);
            case TAKE_UP -> LockCodec.write(out, (Request.TakeUp) request);
            case RESIZE_SEMAPHORE -> LockCodec.write(out, (Request.ResizeSemaphore) request);
            case COUNT_DOWN -> LockCodec.write(out, (Request.CountDown) request);
            case DESCRIBE_LOCK ->
                    FieldCodec.writeText(
                            out, ((Request.DescribeLock) request).name().value(), MAX_NAME_BYTES);
            case CANCEL_ACQUIRE -> write(out, (Request.CancelAcquire) request);
            case RELEASE -> write(out, (Request.Release) request);
            case DESCRIBE ->
                    FieldCodec.writeText(
                            out, ((Request.Describe) request).name().value(), MAX_NAME_BYTES);
            case CHANGE_MEMBERSHIP -> AdminCodec.write(out, (Request.ChangeMembership) request);
            case READ_BACKUP -> AdminCodec.write(out, (Request.ReadBackup) request);
            case CHANGE_USER -> UserCodec.write(out, (Request.ChangeUser) request);
            case LIST_USERS -> UserCodec.write(out, (Request.ListUsers) request);
            case RENEW_TOKENS -> RecallCodec.write(out, (Request.RenewTokens) request);
            case IN_USE -> RecallCodec.write(out, (Request.InUse) request);
            case LIST_LOCKS -> OperatorCodec.write(out, (Request.ListLocks) request);
            case LIST_SESSIONS -> OperatorCodec.write(out, (Request.ListSessions) request);
            case DESCRIBE_WAITS -> OperatorCodec.write(out, (Request.DescribeWaits) request);
            case INSPECT_LOCK -> OperatorCodec.write(out, (Request.InspectLock) request);
            case DESCRIBE_CALLER -> OperatorCodec.write(out, (Request.DescribeCaller) request);
            case FORCE_RELEASE -> OperatorCodec.write(out, (Request.ForceRelease) request);
            case END_SESSION -> OperatorCodec.write(out, (Request.EndSession) request);
            case TRANSFER_LEADERSHIP ->
                    OperatorCodec.write(out, (Request.TransferLeadership) request);
            case SET_QUOTA -> OperatorCodec.write(out, (Request.SetQuota) request);
            case LIST_QUOTAS -> OperatorCodec.write(out, (Request.ListQuotas) request);
            case COUNT_DOWN_WITH_LIFETIME ->
                    StoredCodec.write(out, (Request.CountDownWithLifetime) request);
            case RESIZE_WITH_LIFETIME ->
                    StoredCodec.write(out, (Request.ResizeWithLifetime) request);
            case DELETE -> StoredCodec.write(out, (Request.Delete) request);
            case LIST_STORED -> StoredCodec.write(out, (Request.ListStored) request);
            case FORCE_DELETE -> StoredCodec.write(out, (Request.ForceDelete) request);
            case FORCE_RELEASE_OF_SESSION ->
                    OperatorCodec.write(out, (Request.ForceReleaseOfSession) request);
            case LIST_LOCKS_OF_SESSION ->
                    OperatorCodec.write(out, (Request.ListLocksOfSession) request);
            case STATUS, MEMBERS, DESCRIBE_EXPOSURE, DESCRIBE_MEMBERSHIP, DESCRIBE_CLUSTER -> {}
        }
        if (frame.knownMembers() != RequestFrame.NOT_ASKED) {
            OptionalFields.writeKnownMembers(out, frame.knownMembers());
        }
        if (request instanceof Request.Hello hello && hello.login() != null) {
            OptionalFields.writeLogin(out, hello.login());
        }
        RecallCodec.writeField(out, request);
    }

    /**
     * Decodes a request.
     *
     * @throws ProtocolException if the bytes are not a request
     */
    public static RequestFrame decodeRequest(ByteBuf in) {
        try {
            Request.Kind kind = Request.Kind.of(in.readUnsignedByte());
            int group = in.readUnsignedShort();
            long callId = in.readLong();
            Request request = readRequest(kind, in);
            OptionalFields fields = OptionalFields.read(in);
            return new RequestFrame(
                    group,
                    callId,
                    fields.addTo(request),
                    fields.knownMembers(),
                    fields.firstUnsupported());
        } catch (IndexOutOfBoundsException tooShort) {
            throw new ProtocolException("request ends early", tooShort);
        }
    }

    public static void encode(ResponseFrame frame, ByteBuf out) {
        Response response = frame.response();
        out.writeByte(response.kind().code());
        out.writeLong(frame.callId());
        switch (response.kind()) {
            case WELCOME -> write(out, (Response.Welcome) response);
            case SESSION_OPENED -> write(out, (Response.SessionOpened) response);
            case ATTACHED -> out.writeLong(((Response.Attached) response).session().value());
            case KEPT_ALIVE -> write(out, (Response.KeptAlive) response);
            case GRANTED -> write(out, (Response.Granted) response);
            case QUEUED -> out.writeInt(((Response.Queued) response).position());
            case REFUSED -> write(out, (Response.Refused) response);
            case NOT_LEADER ->
                    FieldCodec.writeText(
                            out,
                            ((Response.NotLeader) response).leaderAddress(),
                            MAX_METADATA_BYTES);
            case UNKNOWN ->
                    FieldCodec.writeText(
                            out, ((Response.Unknown) response).message(), MAX_METADATA_BYTES);
            case SESSION_ENDED -> write(out, (Response.SessionEnded) response);
            case HOLD_ENDED -> write(out, (Response.HoldEnded) response);
            case NODE_STATUS -> write(out, (Response.NodeStatus) response);
            case LOCK_HELD -> write(out, (Response.LockHeld) response);
            case MEMBERS -> write(out, (Response.Members) response);
            case MEMBERSHIP -> AdminCodec.write(out, (Response.Membership) response);
            case BACKUP_PART -> AdminCodec.write(out, (Response.BackupPart) response);
            case LOCK_DETAILS -> LockCodec.write(out, (Response.LockDetails) response);
            case COUNTED -> out.writeInt(((Response.Counted) response).remaining());
            case USERS -> UserCodec.write(out, (Response.Users) response);
            case CHANGE_ACCEPTED -> out.writeLong(((Response.ChangeAccepted) response).version());
            case RECALL -> RecallCodec.write(out, (Response.Recall) response);
            case LOCKS -> OperatorCodec.write(out, (Response.Locks) response);
            case SESSIONS -> OperatorCodec.write(out, (Response.Sessions) response);
            case WAITS -> OperatorCodec.write(out, (Response.Waits) response);
            case QUOTAS -> OperatorCodec.write(out, (Response.Quotas) response);
            case EXPOSURE -> FieldCodec.writeText(out, ((Response.Exposure) response).text());
            case WAIT_REFUSED -> write(out, (Response.WaitRefused) response);
            case STORED -> StoredCodec.write(out, (Response.Stored) response);
            case DELETED -> out.writeInt(((Response.Deleted) response).count());
            case CLUSTER_VIEW -> AdminCodec.write(out, (Response.ClusterView) response);
            case SESSION_CLOSED, CANCELLED, RELEASED, LOCK_FREE, DONE -> {}
        }
        ClientAddresses members = frame.members();
        if (members != null) {
            OptionalFields.writeMembers(out, members);
        }
        RecallCodec.writeField(out, response);
    }

    /**
     * Decodes a response.
     *
     * @throws ProtocolException if the bytes are not a response
     */
    public static ResponseFrame decodeResponse(ByteBuf in) {
        try {
            Response.Kind kind = Response.Kind.of(in.readUnsignedByte());
            long callId = in.readLong();
            Response response = readResponse(kind, in);
            OptionalFields fields = OptionalFields.read(in);
            if (fields.firstUnsupported() != 0) {
                throw new ProtocolException(
                        "this client does not know field %d of %s: upgrade the client"
                                .formatted(fields.firstUnsupported(), kind));
            }
            return new ResponseFrame(callId, fields.addTo(response), fields.members());
        } catch (IndexOutOfBoundsException tooShort) {
            throw new ProtocolException("response ends early", tooShort);
        }
    }

    private static Request readRequest(Request.Kind kind, ByteBuf in) {
        return switch (kind) {
            case HELLO -> readHello(in);
            case OPEN_SESSION ->
                    new Request.OpenSession(readSecret(in), in.readLong(), readMetadata(in));
            case ATTACH -> new Request.Attach(readSession(in), readSecret(in));
            case CLOSE_SESSION -> new Request.CloseSession(readSession(in), readSecret(in));
            case KEEP_ALIVE ->
                    new Request.KeepAlive(
                            readSession(in),
                            FieldCodec.readList(in, Long.BYTES, ByteBuf::readLong));
            case ACQUIRE -> LockCodec.readAcquire(in);
            case ACQUIRE_WITH_OPTIONS -> LockCodec.readAcquireWithOptions(in);
            case EXTEND_HOLD -> LockCodec.readExtendHold(in);
            case DETACH_HOLD -> LockCodec.readDetachHold(in);
            case TAKE_UP -> LockCodec.readTakeUp(in);
            case RESIZE_SEMAPHORE -> LockCodec.readResizeSemaphore(in);
            case COUNT_DOWN -> LockCodec.readCountDown(in);
            case DESCRIBE_LOCK -> new Request.DescribeLock(FieldCodec.readName(in));
            case CANCEL_ACQUIRE ->
                    new Request.CancelAcquire(
                            readSession(in), in.readLong(), in.readLong(), in.readLong());
            case RELEASE ->
                    new Request.Release(
                            readSession(in),
                            in.readLong(),
                            in.readLong(),
                            FieldCodec.readName(in),
                            in.readLong(),
                            in.readLong());
            case STATUS -> new Request.Status();
            case DESCRIBE -> new Request.Describe(FieldCodec.readName(in));
            case MEMBERS -> new Request.Members();
            case DESCRIBE_EXPOSURE -> new Request.DescribeExposure();
            case CHANGE_MEMBERSHIP -> AdminCodec.readChangeMembership(in);
            case DESCRIBE_CLUSTER -> new Request.DescribeCluster();
            case DESCRIBE_MEMBERSHIP -> new Request.DescribeMembership();
            case READ_BACKUP -> AdminCodec.readReadBackup(in);
            case CHANGE_USER -> UserCodec.readChangeUser(in);
            case LIST_USERS -> UserCodec.readListUsers(in);
            case RENEW_TOKENS -> RecallCodec.readRenewTokens(in);
            case IN_USE -> RecallCodec.readInUse(in);
            case LIST_LOCKS -> OperatorCodec.readListLocks(in);
            case LIST_SESSIONS -> OperatorCodec.readListSessions(in);
            case DESCRIBE_WAITS -> OperatorCodec.readDescribeWaits(in);
            case INSPECT_LOCK -> OperatorCodec.readInspectLock(in);
            case DESCRIBE_CALLER -> OperatorCodec.readDescribeCaller(in);
            case FORCE_RELEASE -> OperatorCodec.readForceRelease(in);
            case END_SESSION -> OperatorCodec.readEndSession(in);
            case TRANSFER_LEADERSHIP -> OperatorCodec.readTransferLeadership(in);
            case SET_QUOTA -> OperatorCodec.readSetQuota(in);
            case LIST_QUOTAS -> OperatorCodec.readListQuotas(in);
            case COUNT_DOWN_WITH_LIFETIME -> StoredCodec.readCountDown(in);
            case RESIZE_WITH_LIFETIME -> StoredCodec.readResize(in);
            case DELETE -> StoredCodec.readDelete(in);
            case LIST_LOCKS_OF_SESSION -> OperatorCodec.readListLocksOfSession(in);
            case LIST_STORED -> StoredCodec.readListStored(in);
            case FORCE_DELETE -> StoredCodec.readForceDelete(in);
            case FORCE_RELEASE_OF_SESSION -> OperatorCodec.readForceReleaseOfSession(in);
        };
    }

    private static Response readResponse(Response.Kind kind, ByteBuf in) {
        return switch (kind) {
            case WELCOME ->
                    new Response.Welcome(
                            in.readUnsignedShort(), FieldCodec.readText(in, MAX_METADATA_BYTES));
            case SESSION_OPENED -> new Response.SessionOpened(readSession(in), in.readLong());
            case ATTACHED -> new Response.Attached(readSession(in));
            case SESSION_CLOSED -> new Response.SessionClosed();
            case KEPT_ALIVE ->
                    new Response.KeptAlive(
                            in.readLong(),
                            FieldCodec.readList(in, 3 * Long.BYTES, MessageCodec::readGrant),
                            FieldCodec.readList(in, Long.BYTES, ByteBuf::readLong));
            case GRANTED -> new Response.Granted(readGrant(in), in.readLong());
            case QUEUED -> new Response.Queued(in.readInt());
            case CANCELLED -> new Response.Cancelled();
            case RELEASED -> new Response.Released();
            case REFUSED -> readRefused(in);
            case WAIT_REFUSED -> new Response.WaitRefused(in.readLong(), readRefused(in));
            case STORED -> StoredCodec.readStored(in);
            case DELETED -> new Response.Deleted(in.readInt());
            case NOT_LEADER -> new Response.NotLeader(FieldCodec.readText(in, MAX_METADATA_BYTES));
            case UNKNOWN -> new Response.Unknown(FieldCodec.readText(in, MAX_METADATA_BYTES));
            case SESSION_ENDED ->
                    new Response.SessionEnded(readSession(in), EndReason.of(in.readUnsignedByte()));
            case HOLD_ENDED ->
                    new Response.HoldEnded(
                            in.readLong(), in.readLong(), EndReason.of(in.readUnsignedByte()));
            case NODE_STATUS -> readNodeStatus(in);
            case LOCK_HELD ->
                    new Response.LockHeld(
                            in.readLong(),
                            readSession(in),
                            readMetadata(in),
                            FieldCodec.readText(in, MAX_METADATA_BYTES),
                            in.readInt());
            case LOCK_FREE -> new Response.LockFree();
            case CHANGE_ACCEPTED -> new Response.ChangeAccepted(in.readLong());
            case DONE -> new Response.Done();
            case EXPOSURE -> new Response.Exposure(FieldCodec.readText(in));
            case COUNTED -> new Response.Counted(in.readInt());
            case USERS -> UserCodec.readUsers(in);
            case RECALL -> RecallCodec.readRecall(in);
            case LOCKS -> OperatorCodec.readLocks(in);
            case SESSIONS -> OperatorCodec.readSessions(in);
            case WAITS -> OperatorCodec.readWaits(in);
            case QUOTAS -> OperatorCodec.readQuotas(in);
            case CLUSTER_VIEW -> AdminCodec.readClusterView(in);
            case MEMBERSHIP -> AdminCodec.readMembership(in);
            case BACKUP_PART -> AdminCodec.readBackupPart(in);
            case LOCK_DETAILS -> LockCodec.readDetails(in);
            case MEMBERS ->
                    new Response.Members(
                            FieldCodec.readText(in, MAX_METADATA_BYTES),
                            FieldCodec.readList(
                                    in,
                                    Short.BYTES,
                                    address -> FieldCodec.readText(address, MAX_METADATA_BYTES)));
        };
    }

    private static void write(ByteBuf out, Request.Hello hello) {
        out.writeInt(MAGIC);
        out.writeShort(hello.minVersion());
        out.writeShort(hello.maxVersion());
    }

    private static Request.Hello readHello(ByteBuf in) {
        if (in.readInt() != MAGIC) {
            throw new ProtocolException("the peer does not speak the lock protocol");
        }
        return new Request.Hello(in.readUnsignedShort(), in.readUnsignedShort());
    }

    private static void write(ByteBuf out, Request.OpenSession open) {
        write(out, open.secret());
        out.writeLong(open.ttlMillis());
        write(out, open.metadata());
    }

    static void write(ByteBuf out, ClientMetadata client) {
        FieldCodec.writeText(out, client.name(), MAX_METADATA_BYTES);
        FieldCodec.writeText(out, client.host(), MAX_METADATA_BYTES);
        out.writeLong(client.pid());
    }

    static ClientMetadata readMetadata(ByteBuf in) {
        return new ClientMetadata(
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                in.readLong());
    }

    private static void write(ByteBuf out, Request.Attach attach) {
        out.writeLong(attach.session().value());
        write(out, attach.secret());
    }

    private static void write(ByteBuf out, Request.CloseSession close) {
        out.writeLong(close.session().value());
        write(out, close.secret());
    }

    private static void write(ByteBuf out, Request.KeepAlive keepAlive) {
        out.writeLong(keepAlive.session().value());
        FieldCodec.writeLongs(out, keepAlive.pending());
    }

    private static void write(ByteBuf out, Request.CancelAcquire cancel) {
        out.writeLong(cancel.session().value());
        out.writeLong(cancel.number());
        out.writeLong(cancel.answeredUpTo());
        out.writeLong(cancel.acquireNumber());
    }

    private static void write(ByteBuf out, Request.Release release) {
        out.writeLong(release.session().value());
        out.writeLong(release.number());
        out.writeLong(release.answeredUpTo());
        FieldCodec.writeText(out, release.name().value(), MAX_NAME_BYTES);
        out.writeLong(release.owner());
        out.writeLong(release.token());
    }

    private static void write(ByteBuf out, SessionSecret secret) {
        out.writeLong(secret.high());
        out.writeLong(secret.low());
    }

    private static SessionSecret readSecret(ByteBuf in) {
        return new SessionSecret(in.readLong(), in.readLong());
    }

    static SessionId readSession(ByteBuf in) {
        return new SessionId(in.readLong());
    }

    private static void write(ByteBuf out, Response.Welcome welcome) {
        out.writeShort(welcome.version());
        FieldCodec.writeText(out, welcome.nodeId(), MAX_METADATA_BYTES);
    }

    private static void write(ByteBuf out, Response.SessionOpened opened) {
        out.writeLong(opened.session().value());
        out.writeLong(opened.ttlMillis());
    }

    private static void write(ByteBuf out, Response.KeptAlive kept) {
        out.writeLong(kept.clockMillis());
        FieldCodec.writeCount(out, kept.grants().size());
        kept.grants().forEach(grant -> write(out, grant));
        FieldCodec.writeLongs(out, kept.gone());
    }

    private static void write(ByteBuf out, Response.Granted granted) {
        write(out, granted.grant());
        out.writeLong(granted.clockMillis());
    }

    private static void write(ByteBuf out, Response.Grant grant) {
        out.writeLong(grant.number());
        out.writeLong(grant.token());
        out.writeLong(grant.deadlineMillis());
    }

    private static Response.Grant readGrant(ByteBuf in) {
        return new Response.Grant(in.readLong(), in.readLong(), in.readLong());
    }

    private static void write(ByteBuf out, Response.Refused refused) {
        out.writeByte(refused.code().code());
        FieldCodec.writeText(out, refused.message(), MAX_METADATA_BYTES);
    }

    private static Response.Refused readRefused(ByteBuf in) {
        return new Response.Refused(ErrorCode.of(in.readUnsignedByte()), FieldCodec.readText(in));
    }

    private static void write(ByteBuf out, Response.WaitRefused refused) {
        out.writeLong(refused.number());
        write(out, refused.why());
    }

    private static void write(ByteBuf out, Response.SessionEnded ended) {
        out.writeLong(ended.session().value());
        out.writeByte(ended.reason().code());
    }

    private static void write(ByteBuf out, Response.HoldEnded ended) {
        out.writeLong(ended.number());
        out.writeLong(ended.token());
        out.writeByte(ended.reason().code());
    }

    private static void write(ByteBuf out, Response.NodeStatus status) {
        FieldCodec.writeText(out, status.nodeId(), MAX_METADATA_BYTES);
        FieldCodec.writeText(out, status.role(), MAX_METADATA_BYTES);
        out.writeLong(status.term());
        FieldCodec.writeText(out, status.leaderId(), MAX_METADATA_BYTES);
        out.writeLong(status.appliedIndex());
        FieldCodec.writeText(out, status.digest(), MAX_METADATA_BYTES);
        out.writeInt(status.sessions());
        out.writeInt(status.holds());
        out.writeInt(status.waiters());
    }

    private static void write(ByteBuf out, Response.LockHeld held) {
        out.writeLong(held.token());
        out.writeLong(held.session().value());
        write(out, held.client());
        FieldCodec.writeText(out, held.metadata(), MAX_METADATA_BYTES);
        out.writeInt(held.waiters());
    }

    private static void write(ByteBuf out, Response.Members members) {
        FieldCodec.writeText(out, members.ownAddress(), MAX_METADATA_BYTES);
        FieldCodec.writeCount(out, members.addresses().size());
        members.addresses()
                .forEach(address -> FieldCodec.writeText(out, address, MAX_METADATA_BYTES));
    }

    private static Response.NodeStatus readNodeStatus(ByteBuf in) {
        return new Response.NodeStatus(
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                in.readLong(),
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                in.readLong(),
                FieldCodec.readText(in, MAX_METADATA_BYTES),
                in.readInt(),
                in.readInt(),
                in.readInt());
    }
}
