package io.raftlock.protocol;

import static io.raftlock.protocol.FieldCodec.readText;
import static io.raftlock.protocol.FieldCodec.writeText;

import io.netty.buffer.ByteBuf;

/** Encodes and decodes the fields of the messages about users. */
final class UserCodec {
    private static final int ADD = 1;
    private static final int RENEW = 2;
    private static final int REMOVE = 3;
    private static final int GRANT = 4;
    private static final int REVOKE = 5;

    /** The least that a right takes: its action and an empty prefix. */
    private static final int MIN_RIGHT_BYTES = Byte.BYTES + Short.BYTES;

    /** The least that a user takes: an empty name, a flag and no rights. */
    private static final int MIN_USER_BYTES = Short.BYTES + Byte.BYTES + Short.BYTES;

    private UserCodec() {}

    static void write(ByteBuf out, Request.ChangeUser request) {
        writeText(out, request.secret());
        UserChange change = request.change();
        if (change instanceof UserChange.Add add) {
            writeStart(out, ADD, change);
            writeText(out, add.secretHash());
        } else if (change instanceof UserChange.Renew renew) {
            writeStart(out, RENEW, change);
            writeText(out, renew.secretHash());
        } else if (change instanceof UserChange.Remove) {
            writeStart(out, REMOVE, change);
        } else if (change instanceof UserChange.Grant grant) {
            writeStart(out, GRANT, change);
            write(out, grant.right());
        } else if (change instanceof UserChange.Revoke revoke) {
            writeStart(out, REVOKE, change);
            write(out, revoke.right());
        }
    }

    private static void writeStart(ByteBuf out, int code, UserChange change) {
        out.writeByte(code);
        writeText(out, change.name());
    }

    static Request.ChangeUser readChangeUser(ByteBuf in) {
        return new Request.ChangeUser(readText(in), readChange(in));
    }

    private static UserChange readChange(ByteBuf in) {
        int code = in.readUnsignedByte();
        String name = readText(in);
        return switch (code) {
            case ADD -> new UserChange.Add(name, readText(in));
            case RENEW -> new UserChange.Renew(name, readText(in));
            case REMOVE -> new UserChange.Remove(name);
            case GRANT -> new UserChange.Grant(name, readRight(in));
            case REVOKE -> new UserChange.Revoke(name, readRight(in));
            default -> throw new ProtocolException("unknown change of a user " + code);
        };
    }

    static void write(ByteBuf out, Request.ListUsers request) {
        writeText(out, request.secret());
        writeText(out, request.after());
    }

    static Request.ListUsers readListUsers(ByteBuf in) {
        return new Request.ListUsers(readText(in), readText(in));
    }

    static void write(ByteBuf out, Response.Users response) {
        FieldCodec.writeCount(out, response.users().size());
        for (Response.User user : response.users()) {
            writeText(out, user.name());
            out.writeBoolean(user.hasSecret());
            FieldCodec.writeCount(out, user.rights().size());
            user.rights().forEach(right -> write(out, right));
        }
    }

    static Response.Users readUsers(ByteBuf in) {
        return new Response.Users(
                FieldCodec.readList(
                        in,
                        MIN_USER_BYTES,
                        user ->
                                new Response.User(
                                        readText(user),
                                        user.readBoolean(),
                                        FieldCodec.readList(
                                                user, MIN_RIGHT_BYTES, UserCodec::readRight))));
    }

    static void write(ByteBuf out, Login login) {
        writeText(out, login.user());
        writeText(out, login.secret());
    }

    static Login readLogin(ByteBuf in) {
        return new Login(readText(in), readText(in));
    }

    private static void write(ByteBuf out, Right right) {
        out.writeByte(right.action().code());
        writeText(out, right.prefix());
    }

    private static Right readRight(ByteBuf in) {
        return new Right(Right.Action.of(in.readUnsignedByte()), readText(in));
    }
}
