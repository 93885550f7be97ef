package io.raftlock.protocol;

import static io.raftlock.protocol.ProtocolLimits.MAX_ADDRESS_BYTES;
import static io.raftlock.protocol.Request.ForceRelease.UNTIL_HEARD;
import static io.raftlock.protocol.WireCodec.WIRE;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * The optional fields at the end of a frame. Each has a number (1 byte), a length (2 bytes) and a
 * value. Field numbers are positive and in ascending order.
 *
 * @param membersField field 1: in a request, the membership version that the client knows; in a
 *     response, the members; null if absent
 * @param loginField field 2: the login of a {@link Request.Hello}; null if absent
 * @param recallField field 3: data about cached locks, encoded by {@link RecallCodec}; null if
 *     absent
 * @param marksField field 4: marks on the items of a response, encoded by {@link MarksCodec}; null
 *     if absent
 * @param isCaughtUp field 6, which has no value: see {@link Request.KeepAlive#isCaughtUp}
 * @param graceMillis field 130: see {@link Request.EndsHolds}
 * @param extras the fields that are options of an acquire
 * @param firstUnsupported the number of the first field that the reader neither knows nor may skip,
 *     or 0
 */
record OptionalFields(
        @Nullable ByteBuf membersField,
        @Nullable ByteBuf loginField,
        @Nullable ByteBuf recallField,
        @Nullable ByteBuf marksField,
        boolean isCaughtUp,
        long graceMillis,
        ExtraTerms extras,
        int firstUnsupported) {
    /**
     * A reader skips unknown fields below this number, but must understand any field from this
     * number on.
     */
    private static final int FIRST_MUST_UNDERSTAND = 128;

    private static final int MEMBERS_FIELD_NUMBER = 1;
    private static final int LOGIN_FIELD_NUMBER = 2;
    private static final int CAUGHT_UP_FIELD_NUMBER = 6;
    private static final int GRACE_FIELD_NUMBER = 130;

    private static final OptionalFields NONE =
            new OptionalFields(null, null, null, null, false, UNTIL_HEARD, ExtraTerms.NONE, 0);

    /** Appends a field. */
    static void write(ByteBuf out, int number, byte[] value) {
        out.writeByte(number);
        out.writeShort(value.length);
        out.writeBytes(value);
    }

    static void writeMembershipVersion(ByteBuf out, long version) {
        out.writeByte(MEMBERS_FIELD_NUMBER);
        out.writeShort(Long.BYTES);
        out.writeLong(version);
    }

    /** Appends a field whose content is written by {@code writeValue}. */
    static void append(ByteBuf out, int number, Runnable writeValue) {
        out.writeByte(number);
        out.writeShort(0);
        int start = out.writerIndex();
        writeValue.run();
        out.setShort(start - Short.BYTES, out.writerIndex() - start);
    }

    static void writeExtras(ByteBuf out, ExtraTerms extras) {
        for (ExtraTerm option : extras.options()) {
            out.writeByte(option.field()).writeShort(Long.BYTES).writeLong(extras.get(option));
        }
    }

    static void writeCaughtUp(ByteBuf out) {
        out.writeByte(CAUGHT_UP_FIELD_NUMBER).writeShort(0);
    }

    /** Appends the field if the request has a grace period. */
    static void writeGrace(ByteBuf out, Request.EndsHolds request) {
        if (request.graceMillis() != UNTIL_HEARD) {
            append(out, GRACE_FIELD_NUMBER, () -> out.writeLong(request.graceMillis()));
        }
    }

    static void writeLogin(ByteBuf out, Login login) {
        append(out, LOGIN_FIELD_NUMBER, () -> WIRE.write(out, login));
    }

    static void writeMembers(ByteBuf out, ClientAddresses members) {
        append(
                out,
                MEMBERS_FIELD_NUMBER,
                () -> {
                    out.writeLong(members.version());
                    WIRE.writeList(
                            out,
                            members.addresses(),
                            (buffer, address) ->
                                    WireCodec.writeText(buffer, address, MAX_ADDRESS_BYTES));
                });
    }

    /** Reads all fields. The values are valid for as long as the buffer is. */
    static OptionalFields read(ByteBuf in) {
        if (!in.isReadable()) {
            return NONE;
        }
        ByteBuf membersField = null;
        ByteBuf loginField = null;
        ByteBuf recallField = null;
        ByteBuf marksField = null;
        boolean isCaughtUp = false;
        long graceMillis = UNTIL_HEARD;
        ExtraTerms extras = ExtraTerms.NONE;
        int firstUnsupported = 0;
        int previousNumber = 0;
        while (in.isReadable()) {
            int number = in.readUnsignedByte();
            if (number <= previousNumber) {
                throw new ProtocolException(
                        "optional fields out of order: %s after %s"
                                .formatted(number, previousNumber));
            }
            ByteBuf value = in.readSlice(in.readUnsignedShort());
            ExtraTerm option = ExtraTerm.find(number);
            if (number == MEMBERS_FIELD_NUMBER) {
                membersField = value;
            } else if (number == LOGIN_FIELD_NUMBER) {
                loginField = value;
            } else if (number == RecallCodec.FIELD_NUMBER) {
                recallField = value;
            } else if (number == MarksCodec.FIELD_NUMBER) {
                marksField = value;
            } else if (number == CAUGHT_UP_FIELD_NUMBER) {
                isCaughtUp = true;
                requireEnd(value);
            } else if (number == GRACE_FIELD_NUMBER) {
                graceMillis = value.readLong();
                requireEnd(value);
            } else if (option != null) {
                extras = extras.with(option, value.readLong());
                requireEnd(value);
            } else if (firstUnsupported == 0 && number >= FIRST_MUST_UNDERSTAND) {
                firstUnsupported = number;
            }
            previousNumber = number;
        }
        return new OptionalFields(
                membersField,
                loginField,
                recallField,
                marksField,
                isCaughtUp,
                graceMillis,
                extras,
                firstUnsupported);
    }

    /** Returns the membership version in a request, or {@link RequestFrame#NOT_ASKED}. */
    long knownMembers() {
        if (membersField == null) {
            return RequestFrame.NOT_ASKED;
        }
        long version = membersField.readLong();
        requireEnd(membersField);
        return version;
    }

    /** Returns the response with these fields merged in. */
    Response addTo(Response response) {
        Response merged =
                recallField == null ? response : RecallCodec.readField(recallField, response);
        return marksField == null ? merged : MarksCodec.readField(marksField, merged);
    }

    /** Returns the request with these fields merged in. */
    Request addTo(Request request) {
        if (graceMillis != UNTIL_HEARD && request instanceof Request.EndsHolds ending) {
            return ending.withGrace(graceMillis);
        }
        if (isCaughtUp && request instanceof Request.KeepAlive keepAlive) {
            return new Request.KeepAlive(keepAlive.session(), keepAlive.pending(), true);
        }
        if (loginField == null || !(request instanceof Request.Hello hello)) {
            Request mergedRequest =
                    recallField == null ? request : RecallCodec.readField(recallField, request);
            return mergedRequest instanceof Request.Acquire acquire
                    ? extras.addTo(acquire)
                    : mergedRequest;
        }
        Login login = WIRE.read(loginField, Login.class);
        requireEnd(loginField);
        return new Request.Hello(hello.minVersion(), hello.maxVersion(), login);
    }

    /** Returns the members in a response, or null. */
    @Nullable ClientAddresses members() {
        if (membersField == null) {
            return null;
        }
        long version = membersField.readLong();
        ClientAddresses members =
                new ClientAddresses(
                        version,
                        WIRE.readList(
                                membersField,
                                buffer -> WireCodec.readText(buffer, MAX_ADDRESS_BYTES)));
        requireEnd(membersField);
        return members;
    }

    private static void requireEnd(ByteBuf field) {
        if (field.isReadable()) {
            throw new ProtocolException(
                    "%s trailing bytes in an optional field".formatted(field.readableBytes()));
        }
    }
}
