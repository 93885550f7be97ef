package io.raftlock.server.format;

import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.Quota;

import java.io.IOException;

/** Quotas as bytes, in commands and snapshots. */
final class QuotaCodec {
    private QuotaCodec() {}

    static void write(FieldWriter out, Quota quota) throws IOException {
        out.writeByte(quota.scope().code());
        out.writeText(quota.name());
        out.writeByte(quota.resource().code());
        out.writeLong(quota.most());
    }

    static Quota read(FieldReader in) throws IOException {
        try {
            return new Quota(
                    Quota.Scope.of(in.readByte()),
                    in.readText(),
                    Quota.Resource.of(in.readByte()),
                    Math.toIntExact(in.readLong()));
        } catch (ProtocolException | ArithmeticException invalid) {
            throw new UnreadableException("invalid quota", invalid);
        }
    }
}
