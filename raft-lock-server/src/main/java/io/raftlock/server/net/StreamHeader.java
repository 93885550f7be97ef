package io.raftlock.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * What a relaying node tells the leader about a client. Later versions may append fields.
 *
 * @param term the only term in which the stream may be served, or 0 for a question to a follower
 * @param move the number of the client's move; see {@link io.raftlock.protocol.Request.Relay}
 * @param version the protocol version that the client and the relaying node have agreed on
 * @param isEncrypted whether the client uses TLS
 */
record StreamHeader(long term, long move, int version, boolean isEncrypted, Caller caller) {
    /**
     * Longer than the name of any user, so a name that is cut still identifies nobody. Anybody can
     * claim a name as long as a frame, and have it sent again with each small request to relay.
     */
    private static final int MAX_LOGIN_CHARS = 256;

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(term);
            out.writeLong(move);
            out.writeInt(version);
            out.writeBoolean(isEncrypted);
            out.writeUTF(caller.address());
            out.writeUTF(caller.certificateName());
            String login = caller.loginName();
            out.writeUTF(login.substring(0, Math.min(login.length(), MAX_LOGIN_CHARS)));
            out.writeUTF(caller.secretHash());
            out.writeBoolean(caller.needsUser());
        } catch (IOException tooLong) {
            throw new UncheckedIOException(tooLong);
        }
        return bytes.toByteArray();
    }

    static StreamHeader decode(ByteBuf bytes) {
        DataInput in = new ByteBufInputStream(bytes);
        try {
            return new StreamHeader(
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    in.readBoolean(),
                    new Caller(
                            in.readUTF(),
                            in.readUTF(),
                            in.readUTF(),
                            in.readUTF(),
                            bytes.isReadable() && in.readBoolean()));
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
