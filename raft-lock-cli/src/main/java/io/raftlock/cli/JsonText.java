package io.raftlock.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.UncheckedIOException;

/** Writes JSON in ASCII, so that it is the same in every locale. */
final class JsonText {
    private JsonText() {}

    /**
     * Defers loading the writer until JSON is printed, because loading it takes a large share of a
     * command's run time.
     */
    private static final class WriterHolder {
        static final ObjectWriter WRITER =
                new ObjectMapper().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);
    }

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static String line(JsonNode json) {
        return write(WriterHolder.WRITER, json);
    }

    static String indented(JsonNode json) {
        return write(WriterHolder.WRITER.withDefaultPrettyPrinter(), json);
    }

    private static String write(ObjectWriter writer, JsonNode json) {
        try {
            return writer.writeValueAsString(json);
        } catch (JsonProcessingException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
