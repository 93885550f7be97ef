package io.raftlock.client.internal.link;

import io.raftlock.protocol.Response;

/** Describes responses in messages. */
public final class ResponseText {
    private ResponseText() {}

    public static String of(Response response) {
        return response instanceof Response.Refused refused
                ? refused.code() + " " + refused.message()
                : response.kind().toString();
    }
}
