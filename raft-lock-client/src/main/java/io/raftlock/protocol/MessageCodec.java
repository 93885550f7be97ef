package io.raftlock.protocol;

import io.netty.buffer.ByteBuf;

/**
 * Encodes and decodes frames, without the length prefix. Golden files in the tests pin each
 * encoding. Decoding is safe for untrusted input: it throws {@link ProtocolException} if the bytes
 * are not a valid frame.
 */
public final class MessageCodec {
    private MessageCodec() {}

    public static void encode(RequestFrame frame, ByteBuf out) {
        Request request = frame.request();
        out.writeByte(request.kind().code());
        out.writeShort(frame.group());
        out.writeLong(frame.callId());
        WireCodec.writeRequest(out, request);
        if (frame.knownMembers() != RequestFrame.NOT_ASKED) {
            OptionalFields.writeMembershipVersion(out, frame.knownMembers());
        }
        if (request instanceof Request.Hello hello && hello.login() != null) {
            OptionalFields.writeLogin(out, hello.login());
        }
        RecallCodec.writeField(out, request);
        if (request instanceof Request.Acquire acquire) {
            OptionalFields.writeExtras(out, acquire.extras());
        } else if (request instanceof Request.KeepAlive keepAlive && keepAlive.isCaughtUp()) {
            OptionalFields.writeCaughtUp(out);
        } else if (request instanceof Request.EndsHolds ending) {
            OptionalFields.writeGrace(out, ending);
        }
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
            Request request = WireCodec.readRequest(in, kind);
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
        WireCodec.writeResponse(out, response);
        ClientAddresses members = frame.members();
        if (members != null) {
            OptionalFields.writeMembers(out, members);
        }
        RecallCodec.writeField(out, response);
        MarksCodec.writeField(out, response);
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
            Response response = WireCodec.readResponse(in, kind);
            OptionalFields fields = OptionalFields.read(in);
            if (fields.firstUnsupported() != 0) {
                throw new ProtocolException(
                        "this client does not know field %s of %s: upgrade the client"
                                .formatted(fields.firstUnsupported(), kind));
            }
            return new ResponseFrame(callId, fields.addTo(response), fields.members());
        } catch (IndexOutOfBoundsException tooShort) {
            throw new ProtocolException("response ends early", tooShort);
        }
    }
}
