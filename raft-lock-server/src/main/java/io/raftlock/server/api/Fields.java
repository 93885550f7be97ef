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
 * The fields of a body or the parameters of a query. What is wrong with one is an {@link ApiError}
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

    private Fields(JsonNode values, boolean isQuery, List<String> known) {
        this.values = values;
        this.isQuery = isQuery;
        for (Map.Entry<String, JsonNode> field : values.properties()) {
            if (!known.contains(field.getKey())) {
                throw ApiError.malformed(
                        "found \"%s\", expected %s"
                                .formatted(
                                        field.getKey(),
                                        known.isEmpty()
                                                ? "no parameters"
                                                : "only " + String.join(", ", known)));
            }
        }
    }

    static Fields none() {
        return new Fields(Replies.object(), true, List.of());
    }

    static Fields ofBody(byte[] body, List<String> known) {
        requireNoByteOrderMark(body);
        try {
            JsonNode values = JSON.readTree(ExactText.decode(body));
            if (!values.isObject()) {
                throw ApiError.malformed("the body must be a JSON object, such as {}");
            }
            return new Fields(values, false, known);
        } catch (CharacterCodingException malformed) {
            throw ApiError.malformed("the body must be UTF-8");
        } catch (JsonProcessingException malformed) {
            JsonLocation at = malformed.getLocation();
            throw ApiError.malformed(
                    "the body must be one JSON object without duplicate fields"
                            + (at == null
                                    ? ""
                                    : ": see line %d, column %d"
                                            .formatted(at.getLineNr(), at.getColumnNr())));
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
     * Reads a query.
     *
     * @param query with one character for each byte
     */
    static Fields ofQuery(QueryStringDecoder query, List<String> known) {
        ObjectNode values = Replies.object();
        try {
            for (Map.Entry<String, List<String>> each : query.parameters().entrySet()) {
                if (each.getValue().size() > 1) {
                    throw wrong(each.getKey(), "given once");
                }
                values.put(
                        each.getKey(),
                        ExactText.decode(
                                each.getValue().get(0).getBytes(StandardCharsets.ISO_8859_1)));
            }
        } catch (CharacterCodingException | IllegalArgumentException malformed) {
            throw ApiError.malformed("the query must be percent-encoded UTF-8");
        }
        return new Fields(values, true, known);
    }

    boolean has(String field) {
        return values.hasNonNull(field);
    }

    /** Returns false if the field is missing. */
    boolean flag(String field) {
        if (has(field) && !values.get(field).isBoolean()) {
            throw wrong(field, "true or false, without quotes");
        }
        return values.path(field).booleanValue();
    }

    private JsonNode required(String field) {
        if (!has(field)) {
            throw ApiError.malformed("\"%s\" is missing".formatted(field));
        }
        return values.get(field);
    }

    /** Returns a text that the protocol can carry. */
    String text(String field) {
        String text = anyText(field, required(field));
        try {
            if (ExactText.encode(text).length > ProtocolLimits.MAX_METADATA_BYTES) {
                throw wrong(
                        field,
                        "at most %d bytes of UTF-8".formatted(ProtocolLimits.MAX_METADATA_BYTES));
            }
        } catch (CharacterCodingException malformed) {
            throw wrong(field, "a string without unpaired surrogates");
        }
        return text;
    }

    String text(String field, String otherwise) {
        return has(field) ? text(field) : otherwise;
    }

    private static String anyText(String field, JsonNode value) {
        if (!value.isTextual()) {
            throw wrong(field, "a string");
        }
        return value.textValue();
    }

    String matching(String field, Pattern form, String expected) {
        String text = text(field);
        if (!form.matcher(text).matches()) {
            throw wrong(field, expected);
        }
        return text;
    }

    List<String> texts(String field, int most) {
        JsonNode list = values.path(field);
        if (has(field) && (!list.isArray() || list.size() > most)) {
            throw wrong(field, "a list of at most %d strings".formatted(most));
        }
        return list.valueStream().map(each -> anyText(field, each)).toList();
    }

    /** Returns a whole number; {@code least} is not negative. */
    long number(String field, long least, long most) {
        JsonNode value = required(field);
        if (!isQuery && value.isTextual()) {
            throw wrong(field, "a number without quotes, not a string");
        }
        if (value.isFloatingPointNumber()) {
            throw wrong(field, "a whole number, without a decimal point or an exponent");
        }
        long number = isQuery || value.isIntegralNumber() ? parse(value.asText()) : -1;
        if (number < least || number > most) {
            throw wrong(field, "a whole number from %d to %d".formatted(least, most));
        }
        return number;
    }

    long number(String field, long least, long most, long otherwise) {
        return has(field) ? number(field, least, most) : otherwise;
    }

    /** The result is negative if the text is no number, or too large. */
    private static long parse(String text) {
        return DIGITS.matcher(text).matches() ? Long.parseUnsignedLong(text) : -1;
    }

    long token() {
        long token = parse(text("token"));
        if (token <= 0) {
            throw wrong("token", "the digits of a fencing token");
        }
        return token;
    }

    LockName name() {
        try {
            return new LockName(anyText("name", required("name")));
        } catch (IllegalArgumentException invalid) {
            throw new ApiError(ErrorCode.INVALID_NAME, String.valueOf(invalid.getMessage()));
        }
    }

    SessionKey session() {
        return SessionKey.parse(text("session"));
    }

    static ApiError wrong(String field, String expected) {
        return ApiError.malformed("\"%s\" must be %s".formatted(field, expected));
    }
}
