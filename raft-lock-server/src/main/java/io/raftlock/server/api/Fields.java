package io.raftlock.server.api;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExactText;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The fields of a body or the parameters of a query. An invalid field causes an {@link ApiError}
 * that names it.
 */
final class Fields {
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,19}");

    private final JsonNode values;
    private final boolean isQuery;

    private Fields(JsonNode values, boolean isQuery, List<String> allowedFields) {
        this.values = values;
        this.isQuery = isQuery;
        for (Map.Entry<String, JsonNode> field : values.properties()) {
            if (!allowedFields.contains(field.getKey())) {
                throw ApiError.malformed(
                        "found \"%s\", expected %s"
                                .formatted(
                                        field.getKey(),
                                        allowedFields.isEmpty()
                                                ? "no parameters"
                                                : "only " + String.join(", ", allowedFields)));
            }
        }
    }

    static Fields none() {
        return new Fields(Replies.object(), true, List.of());
    }

    static Fields ofBody(byte[] body, List<String> allowedFields) {
        requireNoByteOrderMark(body);
        try {
            JsonNode values = JSON.readTree(ExactText.decode(body));
            if (!values.isObject()) {
                throw ApiError.malformed("the body must be a JSON object, such as {}");
            }
            return new Fields(values, false, allowedFields);
        } catch (CharacterCodingException malformed) {
            throw ApiError.malformed("the body must be UTF-8, without compression such as gzip");
        } catch (JsonProcessingException malformed) {
            JsonLocation location = malformed.getLocation();
            throw ApiError.malformed(
                    "the body must be one JSON object without duplicate fields"
                            + (location == null
                                    ? ""
                                    : ": see line %s, column %s"
                                            .formatted(
                                                    location.getLineNr(), location.getColumnNr())));
        }
    }

    private static void requireNoByteOrderMark(byte[] body) {
        String start = HexFormat.of().formatHex(body, 0, Math.min(3, body.length));
        if (start.equals("efbbbf")) {
            throw ApiError.malformed(
                    "the body begins with a byte order mark (BOM): send UTF-8 without one");
        }
        if (start.startsWith("fffe") || start.startsWith("feff")) {
            throw ApiError.malformed(
                    "the body begins with the byte order mark (BOM) of UTF-16: send UTF-8 without one");
        }
    }

    /**
     * Parses a query string.
     *
     * @param query the query decoded as ISO-8859-1, with one character per byte
     */
    static Fields ofQuery(QueryStringDecoder query, List<String> allowedFields) {
        ObjectNode values = Replies.object();
        try {
            for (Map.Entry<String, List<String>> each : query.parameters().entrySet()) {
                if (each.getValue().size() > 1) {
                    throw invalidField(each.getKey(), "given once");
                }
                values.put(
                        each.getKey(),
                        ExactText.decode(
                                each.getValue().get(0).getBytes(StandardCharsets.ISO_8859_1)));
            }
        } catch (CharacterCodingException | IllegalArgumentException malformed) {
            throw ApiError.malformed("the query must be percent-encoded UTF-8");
        }
        return new Fields(values, true, allowedFields);
    }

    boolean has(String field) {
        return values.hasNonNull(field);
    }

    /** Returns a boolean field, or false if it is missing. */
    boolean flag(String field) {
        if (has(field) && !values.get(field).isBoolean()) {
            throw invalidField(field, "true or false, without quotes");
        }
        return values.path(field).booleanValue();
    }

    private JsonNode required(String field) {
        if (!has(field)) {
            throw ApiError.malformed("\"%s\" is missing".formatted(field));
        }
        return values.get(field);
    }

    /** Returns a string field, after checking that the client protocol can encode it. */
    String text(String field) {
        String text = requireString(field, required(field));
        try {
            if (ExactText.encode(text).length > ProtocolLimits.MAX_METADATA_BYTES) {
                throw invalidField(
                        field,
                        "at most %s bytes of UTF-8".formatted(ProtocolLimits.MAX_METADATA_BYTES));
            }
        } catch (CharacterCodingException malformed) {
            throw invalidField(field, "a string without unpaired surrogates");
        }
        return text;
    }

    String text(String field, String defaultValue) {
        return has(field) ? text(field) : defaultValue;
    }

    private static String requireString(String field, JsonNode value) {
        if (!value.isTextual()) {
            throw invalidField(field, "a string");
        }
        return value.textValue();
    }

    /**
     * Returns a string field that must match the pattern.
     *
     * @param expected a description of the valid values, for the error message
     */
    String matching(String field, Pattern pattern, String expected) {
        String text = text(field);
        if (!pattern.matcher(text).matches()) {
            throw invalidField(field, expected);
        }
        return text;
    }

    List<String> texts(String field, int max) {
        JsonNode list = values.path(field);
        if (has(field) && (!list.isArray() || list.size() > max)) {
            throw invalidField(field, "a list of at most %s strings".formatted(max));
        }
        return list.valueStream().map(each -> requireString(field, each)).toList();
    }

    /** Returns an integer field within the inclusive range; {@code min} must not be negative. */
    long number(String field, long min, long max) {
        JsonNode value = required(field);
        if (!isQuery && value.isTextual()) {
            throw invalidField(field, "a number without quotes, not a string");
        }
        if (value.isFloatingPointNumber()) {
            throw invalidField(field, "a whole number, without a decimal point or an exponent");
        }
        long number = isQuery || value.isIntegralNumber() ? parse(value.asText()) : -1;
        if (number < min || number > max) {
            throw invalidField(field, "a whole number from %s to %s".formatted(min, max));
        }
        return number;
    }

    long number(String field, long min, long max, long defaultValue) {
        return has(field) ? number(field, min, max) : defaultValue;
    }

    /**
     * Parses decimal digits. Returns a negative value if the text is not a number or is too large.
     */
    private static long parse(String text) {
        return DIGITS.matcher(text).matches() ? Long.parseUnsignedLong(text) : -1;
    }

    long token() {
        long token = parse(text("token"));
        if (token <= 0) {
            throw invalidField("token", "the digits of a fencing token");
        }
        return token;
    }

    LockName name() {
        try {
            return new LockName(requireString("name", required("name")));
        } catch (IllegalArgumentException invalid) {
            throw new ApiError(ErrorCode.INVALID_NAME, String.valueOf(invalid.getMessage()));
        }
    }

    SessionKey session() {
        return SessionKey.parse(text("session"));
    }

    static ApiError invalidField(String field, String expected) {
        return ApiError.malformed("\"%s\" must be %s".formatted(field, expected));
    }
}
