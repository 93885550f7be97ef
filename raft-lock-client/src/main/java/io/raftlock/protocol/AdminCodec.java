package io.raftlock.protocol;

import static io.raftlock.protocol.ProtocolLimits.MAX_METADATA_BYTES;

import io.netty.buffer.ByteBuf;

/** Encodes and decodes the fields of the messages that operators use. */
final class AdminCodec {
    private static final int ADD = 1;
    private static final int REMOVE = 2;
    private static final int REPLACE = 3;
    private static final int UPDATE = 4;

    /** The least that a member takes: three empty texts and its state. */
    private static final int MIN_MEMBER_BYTES = 3 * Short.BYTES + Byte.BYTES;

    private AdminCodec() {}

    static void write(ByteBuf out, Request.ChangeMembership request) {
        writeText(out, request.secret());
        MembershipChange change = request.change();
        if (change instanceof MembershipChange.Add add) {
            out.writeByte(ADD);
            write(out, add.member());
        } else if (change instanceof MembershipChange.Remove remove) {
            out.writeByte(REMOVE);
            writeText(out, remove.id());
        } else if (change instanceof MembershipChange.Replace replace) {
            out.writeByte(REPLACE);
            writeText(out, replace.id());
            write(out, replace.by());
        } else if (change instanceof MembershipChange.Update update) {
            out.writeByte(UPDATE);
            write(out, update.member());
        }
    }

    static Request.ChangeMembership readChangeMembership(ByteBuf in) {
        return new Request.ChangeMembership(readText(in), readChange(in));
    }

    private static MembershipChange readChange(ByteBuf in) {
        int code = in.readUnsignedByte();
        return switch (code) {
            case ADD -> new MembershipChange.Add(readAddresses(in));
            case REMOVE -> new MembershipChange.Remove(readText(in));
            case REPLACE -> new MembershipChange.Replace(readText(in), readAddresses(in));
            case UPDATE -> new MembershipChange.Update(readAddresses(in));
            default -> throw new ProtocolException("unknown change of the membership " + code);
        };
    }

    static void write(ByteBuf out, Request.ReadBackup request) {
        writeText(out, request.secret());
        out.writeLong(request.backup());
        out.writeLong(request.offset());
    }

    static Request.ReadBackup readReadBackup(ByteBuf in) {
        return new Request.ReadBackup(readText(in), in.readLong(), in.readLong());
    }

    static void write(ByteBuf out, Response.Membership membership) {
        out.writeLong(membership.version());
        FieldCodec.writeCount(out, membership.members().size());
        membership.members().forEach(member -> write(out, member));
    }

    static Response.Membership readMembership(ByteBuf in) {
        return new Response.Membership(
                in.readLong(), FieldCodec.readList(in, MIN_MEMBER_BYTES, AdminCodec::readMember));
    }

    static void write(ByteBuf out, Response.ClusterView view) {
        writeText(out, view.clusterId());
        FieldCodec.writeCount(out, view.members().size());
        for (Response.MemberView member : view.members()) {
            write(out, member.member());
            out.writeBoolean(member.isReachable());
            writeText(out, member.configuredClient());
        }
    }

    static Response.ClusterView readClusterView(ByteBuf in) {
        return new Response.ClusterView(
                readText(in),
                FieldCodec.readList(
                        in,
                        MIN_MEMBER_BYTES,
                        member ->
                                new Response.MemberView(
                                        readMember(member),
                                        member.readBoolean(),
                                        readText(member))));
    }

    private static void write(ByteBuf out, Response.Member member) {
        write(out, member.addresses());
        out.writeByte(member.state().code());
    }

    private static Response.Member readMember(ByteBuf in) {
        return new Response.Member(readAddresses(in), MemberState.of(in.readUnsignedByte()));
    }

    static void write(ByteBuf out, Response.BackupPart part) {
        out.writeLong(part.backup());
        out.writeLong(part.length());
        out.writeShort(part.bytes().length());
        out.writeBytes(part.bytes().toArray());
    }

    static Response.BackupPart readBackupPart(ByteBuf in) {
        long backup = in.readLong();
        long length = in.readLong();
        int size = in.readUnsignedShort();
        if (size > in.readableBytes()) {
            throw new ProtocolException("a part of " + size + " bytes");
        }
        byte[] bytes = new byte[size];
        in.readBytes(bytes);
        return new Response.BackupPart(backup, length, new Bytes(bytes));
    }

    private static void write(ByteBuf out, MemberAddresses member) {
        writeText(out, member.id());
        writeText(out, member.raft());
        writeText(out, member.client());
    }

    private static MemberAddresses readAddresses(ByteBuf in) {
        return new MemberAddresses(readText(in), readText(in), readText(in));
    }

    private static void writeText(ByteBuf out, String text) {
        FieldCodec.writeText(out, text, MAX_METADATA_BYTES);
    }

    private static String readText(ByteBuf in) {
        return FieldCodec.readText(in, MAX_METADATA_BYTES);
    }
}
