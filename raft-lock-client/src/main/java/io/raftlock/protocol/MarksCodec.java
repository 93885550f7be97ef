package io.raftlock.protocol;

import io.netty.buffer.ByteBuf;

import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Encodes and decodes {@linkplain OptionalFields optional field} 4, which has a bit for each user
 * in a {@link Response.MarkedUsers}.
 */
final class MarksCodec {
    static final int FIELD_NUMBER = 4;

    private MarksCodec() {}

    /** Appends the field if the response needs it. */
    static void writeField(ByteBuf out, Response response) {
        if (response instanceof Response.MarkedUsers marked) {
            List<Response.User> users = marked.page().users();
            BitSet marks = new BitSet();
            for (int index = 0; index < users.size(); index++) {
                marks.set(index, marked.secretOnly().contains(users.get(index).name()));
            }
            OptionalFields.write(out, FIELD_NUMBER, marks.toByteArray());
        }
    }

    /** Returns the response with the field merged in. */
    static Response readField(ByteBuf in, Response response) {
        if (!(response instanceof Response.Users page)) {
            return response;
        }
        return new Response.MarkedUsers(
                page,
                BitSet.valueOf(in.nioBuffer()).get(0, page.users().size()).stream()
                        .mapToObj(index -> page.users().get(index).name())
                        .collect(Collectors.toSet()));
    }
}
