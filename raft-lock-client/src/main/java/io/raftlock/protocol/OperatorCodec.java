package io.raftlock.protocol;

import static io.raftlock.protocol.FieldCodec.readText;
import static io.raftlock.protocol.FieldCodec.writeText;

import io.netty.buffer.ByteBuf;

import java.util.List;

/**
 * Encodes and decodes the messages with which operators see and steer locks, sessions and quotas.
 */
final class OperatorCodec {
    private OperatorCodec() {}

    static void write(ByteBuf out, Request.ListLocks request) {
        writeText(out, request.secret());
        writeText(out, request.prefix());
        writeText(out, request.cursor());
        out.writeInt(request.most());
    }

    static Request.ListLocks readListLocks(ByteBuf in) {
        return new Request.ListLocks(readText(in), readText(in), readText(in), in.readInt());
    }

    static void write(ByteBuf out, Request.ListSessions request) {
        writeText(out, request.secret());
        writeText(out, request.cursor());
        out.writeInt(request.most());
    }

    static Request.ListSessions readListSessions(ByteBuf in) {
        return new Request.ListSessions(readText(in), readText(in), in.readInt());
    }

    static void write(ByteBuf out, Request.DescribeWaits request) {
        writeText(out, request.secret());
        writeText(out, request.prefix());
    }

    static Request.DescribeWaits readDescribeWaits(ByteBuf in) {
        return new Request.DescribeWaits(readText(in), readText(in));
    }

    static void write(ByteBuf out, Request.InspectLock request) {
        writeText(out, request.secret());
        LockCodec.writeName(out, request.name());
    }

    static void write(ByteBuf out, Request.ListLocksOfSession request) {
        writeText(out, request.secret());
        out.writeLong(request.session().value());
    }

    static Request.InspectLock readInspectLock(ByteBuf in) {
        return new Request.InspectLock(readText(in), FieldCodec.readName(in));
    }

    static Request.ListLocksOfSession readListLocksOfSession(ByteBuf in) {
        return new Request.ListLocksOfSession(readText(in), new SessionId(in.readLong()));
    }

    static void write(ByteBuf out, Request.DescribeCaller request) {
        writeText(out, request.secret());
    }

    static Request.DescribeCaller readDescribeCaller(ByteBuf in) {
        return new Request.DescribeCaller(readText(in));
    }

    static void write(ByteBuf out, Request.ForceRelease request) {
        writeText(out, request.secret());
        LockCodec.writeName(out, request.name());
        out.writeLong(request.token());
        out.writeLong(request.graceMillis());
        writeText(out, request.reason());
    }

    static Request.ForceRelease readForceRelease(ByteBuf in) {
        return new Request.ForceRelease(
                readText(in), FieldCodec.readName(in), in.readLong(), in.readLong(), readText(in));
    }

    static void write(ByteBuf out, Request.ForceReleaseOfSession request) {
        write(out, request.release());
        out.writeLong(request.session().value());
    }

    static Request.ForceReleaseOfSession readForceReleaseOfSession(ByteBuf in) {
        return new Request.ForceReleaseOfSession(
                readForceRelease(in), MessageCodec.readSession(in));
    }

    static void write(ByteBuf out, Request.EndSession request) {
        writeText(out, request.secret());
        out.writeLong(request.session().value());
        writeText(out, request.reason());
    }

    static Request.EndSession readEndSession(ByteBuf in) {
        return new Request.EndSession(readText(in), MessageCodec.readSession(in), readText(in));
    }

    static void write(ByteBuf out, Request.TransferLeadership request) {
        writeText(out, request.secret());
        writeText(out, request.memberId());
    }

    static Request.TransferLeadership readTransferLeadership(ByteBuf in) {
        return new Request.TransferLeadership(readText(in), readText(in));
    }

    static void write(ByteBuf out, Request.SetQuota request) {
        writeText(out, request.secret());
        write(out, request.quota());
    }

    static Request.SetQuota readSetQuota(ByteBuf in) {
        return new Request.SetQuota(readText(in), readQuota(in));
    }

    static void write(ByteBuf out, Request.ListQuotas request) {
        writeText(out, request.secret());
        out.writeInt(request.skip());
    }

    static Request.ListQuotas readListQuotas(ByteBuf in) {
        return new Request.ListQuotas(readText(in), in.readInt());
    }

    static void write(ByteBuf out, Response.Locks page) {
        out.writeLong(page.clockMillis());
        FieldCodec.writeList(out, page.locks(), lock -> write(out, lock));
        writeText(out, page.cursor());
    }

    static Response.Locks readLocks(ByteBuf in) {
        return new Response.Locks(
                in.readLong(),
                FieldCodec.readList(in, Long.BYTES, OperatorCodec::readLock),
                readText(in));
    }

    static void write(ByteBuf out, Response.Waits waits) {
        out.writeLong(waits.clockMillis());
        FieldCodec.writeList(out, waits.locks(), lock -> write(out, lock));
        out.writeBoolean(waits.isComplete());
    }

    static Response.Waits readWaits(ByteBuf in) {
        return new Response.Waits(
                in.readLong(),
                FieldCodec.readList(in, Long.BYTES, OperatorCodec::readLock),
                in.readBoolean());
    }

    private static void write(ByteBuf out, LockSummary lock) {
        LockCodec.writeName(out, lock.name());
        out.writeByte(lock.kind().code());
        writeParties(out, lock.holders());
        out.writeInt(lock.holderCount());
        writeParties(out, lock.waiters());
        out.writeInt(lock.waiterCount());
    }

    private static LockSummary readLock(ByteBuf in) {
        return new LockSummary(
                FieldCodec.readName(in),
                LockMode.Kind.of(in.readUnsignedByte()),
                readParties(in),
                in.readInt(),
                readParties(in),
                in.readInt());
    }

    private static void writeParties(ByteBuf out, List<LockParty> parties) {
        FieldCodec.writeCount(out, parties.size());
        for (LockParty party : parties) {
            LockCodec.write(out, party);
            out.writeLong(party.lastToken());
        }
    }

    private static List<LockParty> readParties(ByteBuf in) {
        return FieldCodec.readList(
                in, Long.BYTES, party -> LockCodec.readParty(party).upTo(party.readLong()));
    }

    static void write(ByteBuf out, Response.Sessions page) {
        FieldCodec.writeList(out, page.sessions(), session -> write(out, session));
        writeText(out, page.cursor());
    }

    static Response.Sessions readSessions(ByteBuf in) {
        return new Response.Sessions(
                FieldCodec.readList(in, Long.BYTES, OperatorCodec::readSession), readText(in));
    }

    private static void write(ByteBuf out, SessionSummary session) {
        out.writeLong(session.id().value());
        MessageCodec.write(out, session.client());
        writeText(out, session.user());
        out.writeLong(session.ttlMillis());
        out.writeLong(session.silentMillis());
        out.writeInt(session.holds());
        out.writeInt(session.waits());
    }

    private static SessionSummary readSession(ByteBuf in) {
        return new SessionSummary(
                MessageCodec.readSession(in),
                MessageCodec.readMetadata(in),
                readText(in),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt());
    }

    static void write(ByteBuf out, Response.Quotas page) {
        FieldCodec.writeCount(out, page.quotas().size());
        for (QuotaUsage usage : page.quotas()) {
            write(out, usage.quota());
            out.writeInt(usage.used());
        }
    }

    static Response.Quotas readQuotas(ByteBuf in) {
        return new Response.Quotas(
                FieldCodec.readList(
                        in,
                        Long.BYTES,
                        usage -> new QuotaUsage(readQuota(usage), usage.readInt())));
    }

    private static void write(ByteBuf out, Quota quota) {
        out.writeByte(quota.scope().code());
        writeText(out, quota.name());
        out.writeByte(quota.resource().code());
        out.writeInt(quota.most());
    }

    private static Quota readQuota(ByteBuf in) {
        return new Quota(
                Quota.Scope.of(in.readUnsignedByte()),
                readText(in),
                Quota.Resource.of(in.readUnsignedByte()),
                in.readInt());
    }
}
