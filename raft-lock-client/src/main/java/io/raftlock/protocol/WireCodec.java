package io.raftlock.protocol;

import static io.raftlock.protocol.ProtocolLimits.MAX_METADATA_BYTES;
import static io.raftlock.protocol.ProtocolLimits.MAX_NAME_BYTES;

import io.netty.buffer.ByteBuf;
import io.raftlock.codec.RecordCodec;

import org.jspecify.annotations.Nullable;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Encodes and decodes message bodies. A message is written as the components of its record unless
 * this class defines another encoding. Numbers are big-endian; strings and lists have a two-byte
 * length prefix.
 */
final class WireCodec extends RecordCodec<ByteBuf, ByteBuf, ProtocolException> {
    static final WireCodec WIRE = new WireCodec();

    /**
     * The first bytes of the body of a {@link Request.Hello}. They let a node detect at once that a
     * peer speaks another protocol.
     */
    private static final int MAGIC = 0x52464C4B;

    private static final int MAX_LIST_SIZE = 65_535;

    /**
     * How many components of a {@link LockParty} are in the body of {@link Response.LockDetails}.
     * The others are sent as optional fields.
     */
    private static final int PARTY_COMPONENTS = 7;

    private WireCodec() {
        define(boolean.class, ByteBuf::readBoolean, ByteBuf::writeBoolean);
        define(int.class, ByteBuf::readInt, ByteBuf::writeInt);
        define(long.class, ByteBuf::readLong, ByteBuf::writeLong);
        define(Long.class, ByteBuf::readLong, ByteBuf::writeLong);
        define(String.class, WireCodec::readText, WireCodec::writeText);
        define(LockName.class, WireCodec::readName, WireCodec::writeName);
        define(Bytes.class, WireCodec::readValue, WireCodec::writeValue);
        defineEnum(EndReason.class, EndReason::code);
        defineEnum(ErrorCode.class, ErrorCode::code);
        defineEnum(KeyTransaction.Action.class, KeyTransaction.Action::code);
        defineEnum(KeyTransaction.Check.class, KeyTransaction.Check::code);
        defineEnum(LockMode.Kind.class, LockMode.Kind::code);
        defineEnum(MemberState.class, MemberState::code);
        defineEnum(Quota.Resource.class, Quota.Resource::code);
        defineEnum(Quota.Scope.class, Quota.Scope::code);
        defineEnum(Right.Action.class, Right.Action::code);
        defineEnum(StoredSummary.Kind.class, StoredSummary.Kind::code);
        defineEnum(HistoryGap.Kind.class, HistoryGap.Kind::code);
        defineEnum(HoldRecord.Kind.class, HoldRecord.Kind::code);
        defineEnum(HoldRecord.Outcome.class, HoldRecord.Outcome::code);
        defineEnum(LockActivity.Measure.class, LockActivity.Measure::code);
        defineVariants(
                MembershipChange.class,
                Map.of(
                        1, MembershipChange.Add.class,
                        2, MembershipChange.Remove.class,
                        3, MembershipChange.Replace.class,
                        4, MembershipChange.Update.class));
        defineVariants(
                UserChange.class,
                Map.of(
                        1, UserChange.Add.class,
                        2, UserChange.Renew.class,
                        3, UserChange.Remove.class,
                        4, UserChange.Grant.class,
                        5, UserChange.Revoke.class));

        // The body has only the first components; the rest are sent as optional fields.
        defineFirst(Request.KeepAlive.class, 2);
        defineFirst(Request.ChangeUser.class, 2);
        defineFirst(Request.EndSession.class, 3);
        defineFirst(Request.ForceDelete.class, 3);
        defineFirst(LockParty.class, 8);
        defineFirst(SessionSummary.class, 7);
        defineFirst(Response.KeptAlive.class, 3);
        defineFirst(Response.LockHeld.class, 5);
        define(Response.Grant.class, WireCodec::readGrant, WireCodec::writeGrant);
        define(Response.LockDetails.class, this::readDetails, this::writeDetails);

        define(Request.Hello.class, WireCodec::readHello, WireCodec::writeHello);
        define(Response.Welcome.class, WireCodec::readWelcome, WireCodec::writeWelcome);
        define(Request.TakeUp.class, AcquireCodec::readTakeUp, AcquireCodec::writeTakeUp);
    }

    // Messages on the hot path skip the table lookup and reflection.

    @SuppressWarnings(
            "IfChainToSwitch") // a pattern switch generates a class, which slows every start
    static void writeRequest(ByteBuf out, Request request) {
        if (request instanceof Request.Acquire acquire) {
            AcquireCodec.write(out, acquire);
        } else if (request instanceof Request.Release release) {
            writeRelease(out, release);
        } else if (request instanceof Request.Transact transact) {
            TransactCodec.write(out, transact);
        } else if (request instanceof Request.FirstAttempt first) {
            TransactCodec.write(out, first.request());
        } else {
            switch (request.kind()) {
                // These kinds leave out the last component of their record.
                case FORCE_RELEASE, RESIZE_SEMAPHORE -> WIRE.writeFirst(out, request, 5);
                case COUNT_DOWN -> WIRE.writeFirst(out, request, 6);
                default -> WIRE.write(out, request);
            }
        }
    }

    static Request readRequest(ByteBuf in, Request.Kind kind) {
        return switch (kind) {
            case ACQUIRE -> AcquireCodec.read(in);
            case ACQUIRE_WITH_OPTIONS -> AcquireCodec.readWithOptions(in);
            case RELEASE -> readRelease(in);
            case TRANSACT -> TransactCodec.read(in);
            case FIRST_ATTEMPT -> new Request.FirstAttempt(TransactCodec.read(in));
            case FORCE_RELEASE, RESIZE_SEMAPHORE -> WIRE.readFirst(in, kind.type(), 5);
            case COUNT_DOWN -> WIRE.readFirst(in, kind.type(), 6);
            default -> WIRE.read(in, kind.type());
        };
    }

    static void writeResponse(ByteBuf out, Response response) {
        if (response instanceof Response.Granted granted) {
            writeGrant(out, granted.grant());
            out.writeLong(granted.clockMillis());
        } else if (response instanceof Response.Queued queued) {
            out.writeInt(queued.position());
        } else if (response instanceof Response.GrantedEarly early) {
            out.writeLong(early.number()).writeLong(early.token());
        } else if (response instanceof Response.Transacted transacted) {
            TransactCodec.writeResult(out, transacted.result());
        } else if (response instanceof Response.MarkedUsers marked) {
            WIRE.write(out, marked.page());
        } else if (!(response instanceof Response.Released)) {
            WIRE.write(out, response);
        }
    }

    static Response readResponse(ByteBuf in, Response.Kind kind) {
        return switch (kind) {
            case GRANTED -> new Response.Granted(readGrant(in), in.readLong());
            case GRANTED_EARLY -> new Response.GrantedEarly(in.readLong(), in.readLong());
            case QUEUED -> new Response.Queued(in.readInt());
            case RELEASED -> new Response.Released();
            case TRANSACTED -> new Response.Transacted(TransactCodec.readResult(in));
            default -> WIRE.read(in, kind.type());
        };
    }

    @Override
    protected int readCode(ByteBuf in) {
        return in.readUnsignedByte();
    }

    @Override
    protected void writeCode(ByteBuf out, int code) {
        out.writeByte(code);
    }

    @Override
    protected int readSize(ByteBuf in) {
        int size = in.readUnsignedShort();
        if (size > in.readableBytes()) {
            throw new ProtocolException("invalid list size: " + size);
        }
        return size;
    }

    @Override
    protected void writeSize(ByteBuf out, int size) {
        if (size > MAX_LIST_SIZE) {
            throw new IllegalArgumentException("list too long: " + size + " values");
        }
        out.writeShort(size);
    }

    @Override
    protected ProtocolException invalid(String message, @Nullable Throwable cause) {
        return cause == null
                ? new ProtocolException(message)
                : new ProtocolException(message, cause);
    }

    // -- text

    private static void writeBytes(ByteBuf out, byte[] bytes, int maxBytes) {
        if (bytes.length > maxBytes) {
            throw new IllegalArgumentException(
                    "text of %s bytes where at most %s are allowed"
                            .formatted(bytes.length, maxBytes));
        }
        out.writeShort(bytes.length).writeBytes(bytes);
    }

    private static byte[] readBytes(ByteBuf in, int maxBytes) {
        int length = in.readUnsignedShort();
        if (length > maxBytes || length > in.readableBytes()) {
            throw new ProtocolException("invalid text length: " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }

    static void writeValue(ByteBuf out, Bytes value) {
        writeBytes(out, value.toArray(), MAX_LIST_SIZE);
    }

    static Bytes readValue(ByteBuf in) {
        return new Bytes(readBytes(in, MAX_LIST_SIZE));
    }

    static void writeText(ByteBuf out, String text) {
        writeText(out, text, MAX_METADATA_BYTES);
    }

    static void writeText(ByteBuf out, String text, int maxBytes) {
        writeBytes(out, text.getBytes(StandardCharsets.UTF_8), maxBytes);
    }

    static String readText(ByteBuf in) {
        return readText(in, MAX_METADATA_BYTES);
    }

    static String readText(ByteBuf in, int maxBytes) {
        try {
            return ExactText.decode(readBytes(in, maxBytes));
        } catch (CharacterCodingException malformed) {
            throw new ProtocolException("text is not UTF-8", malformed);
        }
    }

    static void writeName(ByteBuf out, LockName name) {
        writeText(out, name.value(), MAX_NAME_BYTES);
    }

    static LockName readName(ByteBuf in) {
        String text = readText(in, MAX_NAME_BYTES);
        try {
            return new LockName(text);
        } catch (IllegalArgumentException invalid) {
            throw new ProtocolException("invalid lock name", invalid);
        }
    }

    // -- messages

    private static void writeHello(ByteBuf out, Request.Hello hello) {
        out.writeInt(MAGIC).writeShort(hello.minVersion()).writeShort(hello.maxVersion());
    }

    private static Request.Hello readHello(ByteBuf in) {
        if (in.readInt() != MAGIC) {
            throw new ProtocolException("the peer does not speak the lock protocol");
        }
        return new Request.Hello(in.readUnsignedShort(), in.readUnsignedShort());
    }

    private static void writeWelcome(ByteBuf out, Response.Welcome welcome) {
        writeText(out.writeShort(welcome.version()), welcome.nodeId());
    }

    private static Response.Welcome readWelcome(ByteBuf in) {
        return new Response.Welcome(in.readUnsignedShort(), readText(in));
    }

    static void writeSessionHeader(ByteBuf out, Request.Numbered request) {
        out.writeLong(request.session().value());
        out.writeLong(request.number()).writeLong(request.answeredUpTo());
    }

    private static void writeRelease(ByteBuf out, Request.Release release) {
        writeSessionHeader(out, release);
        writeName(out, release.name());
        out.writeLong(release.owner()).writeLong(release.token());
    }

    private static Request.Release readRelease(ByteBuf in) {
        return new Request.Release(
                new SessionId(in.readLong()),
                in.readLong(),
                in.readLong(),
                readName(in),
                in.readLong(),
                in.readLong());
    }

    private static void writeGrant(ByteBuf out, Response.Grant grant) {
        out.writeLong(grant.number()).writeLong(grant.token()).writeLong(grant.deadlineMillis());
    }

    private static Response.Grant readGrant(ByteBuf in) {
        return new Response.Grant(in.readLong(), in.readLong(), in.readLong());
    }

    private void writeDetails(ByteBuf out, Response.LockDetails details) {
        // The first three components: lockKind, limit and clockMillis.
        writeFirst(out, details, 3);
        writeList(out, details.holders(), this::writeParty);
        out.writeInt(details.holderCount());
        writeList(out, details.waiters(), this::writeParty);
        out.writeInt(details.waiterCount());
    }

    private Response.LockDetails readDetails(ByteBuf in) {
        return new Response.LockDetails(
                read(in, LockMode.Kind.class),
                in.readInt(),
                in.readLong(),
                readList(in, this::readParty),
                in.readInt(),
                readList(in, this::readParty),
                in.readInt());
    }

    private void writeParty(ByteBuf out, LockParty party) {
        writeFirst(out, party, PARTY_COMPONENTS);
    }

    private LockParty readParty(ByteBuf in) {
        return readFirst(in, LockParty.class, PARTY_COMPONENTS);
    }
}
