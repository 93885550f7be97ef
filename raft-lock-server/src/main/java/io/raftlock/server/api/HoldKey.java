package io.raftlock.server.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * Identifies a hold within its session. The caller stores this key, so that no node has to.
 *
 * @param number the acquire's request number, which also identifies the hold's owner
 */
record HoldKey(long number, long token, LockName name) {
    static HoldKey parse(String text) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            long number = bytes.getLong();
            long token = bytes.getLong();
            return new HoldKey(
                    number, token, new LockName(StandardCharsets.UTF_8.decode(bytes).toString()));
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw ApiError.malformed(
                    "a hold is not valid: expected the field \"hold\" from /v1/acquire");
        }
    }

    /** Encodes this key as the opaque string that the caller stores and {@link #parse} reads. */
    String text() {
        byte[] nameBytes = name.value().getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES + nameBytes.length);
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(bytes.putLong(number).putLong(token).put(nameBytes).array());
    }

    /**
     * Returns the hold's state in the keep-alive response as JSON, or empty if the hold has ended.
     */
    Optional<ObjectNode> jsonIfHeld(Response.KeptAlive keptAlive) {
        if (keptAlive.gone().contains(number)) {
            return Optional.empty();
        }
        return keptAlive.grants().stream()
                .filter(grant -> grant.number() == number && grant.token() == token)
                .findFirst()
                .map(grant -> json(grant, keptAlive));
    }

    private ObjectNode json(Response.Grant grant, Response.KeptAlive keptAlive) {
        Optional<Response.Recall> recall =
                keptAlive.recalled().stream().filter(each -> each.number() == number).findFirst();
        Long leftMillis = LockJson.leftMillis(grant.deadlineMillis(), keptAlive.clockMillis());
        if (recall.isPresent() && (leftMillis == null || recall.get().graceMillis() < leftMillis)) {
            leftMillis = recall.get().graceMillis();
        }
        return Replies.object()
                .put("hold", text())
                .put("name", name.value())
                .put("token", Long.toString(token))
                .put("leftMillis", leftMillis)
                .put("recalled", recall.isPresent());
    }
}
