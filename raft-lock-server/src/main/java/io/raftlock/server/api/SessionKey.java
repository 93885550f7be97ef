package io.raftlock.server.api;

import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Everything that a node needs to act for a session. The HTTP caller keeps this key and sends it
 * with its requests, so that no node has to store it.
 */
record SessionKey(SessionId id, SessionSecret secret, long ttlMillis) {
    private static final Pattern KEY_PATTERN =
            Pattern.compile("([0-9a-f]{1,16})\\.([0-9]{1,9})\\.([0-9a-f]{32})");

    static SessionKey parse(String text) {
        Matcher parts = KEY_PATTERN.matcher(text);
        if (!parts.matches()) {
            throw ApiError.malformed(
                    "\"session\" is not valid: expected the field of that name from /v1/open-session");
        }
        return new SessionKey(
                new SessionId(HexFormat.fromHexDigitsToLong(parts.group(1))),
                secret(parts.group(3)),
                Long.parseLong(parts.group(2)));
    }

    /** Parses a secret from 32 hexadecimal digits. */
    static SessionSecret secret(String digits) {
        return new SessionSecret(
                HexFormat.fromHexDigitsToLong(digits, 0, 16),
                HexFormat.fromHexDigitsToLong(digits, 16, 32));
    }

    String text() {
        return id
                + "."
                + ttlMillis
                + "."
                + HexFormat.of().toHexDigits(secret.high())
                + HexFormat.of().toHexDigits(secret.low());
    }
}
