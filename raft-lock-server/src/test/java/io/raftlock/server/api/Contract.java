package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Holds requests and answers against the OpenAPI file. */
final class Contract {
    static final JsonNode SPEC = closed(read());

    private static final String SCHEMA = "/content/application~1json/schema";
    private static final SchemaRegistry SCHEMAS =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private static final Map<JsonNode, Schema> COMPILED = new ConcurrentHashMap<>();

    private Contract() {}

    private static JsonNode read() {
        try (InputStream in = ApiListener.class.getResourceAsStream("openapi.yaml")) {
            return new YAMLMapper().readTree(in);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Callers have to expect new fields and values, but the server must describe all it sends. */
    private static JsonNode closed(JsonNode spec) {
        spec.at("/components/schemas")
                .forEach(each -> ((ObjectNode) each).put("additionalProperties", false));
        spec.findParents("x-extensible-enum")
                .forEach(each -> ((ObjectNode) each).set("enum", each.get("x-extensible-enum")));
        return spec;
    }

    /** Returns the schemas in answers that do not allow new fields, or new values. */
    static List<String> closedAnswers() {
        JsonNode published = read();
        Deque<JsonNode> pending = new ArrayDeque<>(published.findValues("responses"));
        Set<String> seen = new HashSet<>();
        List<String> closed = new ArrayList<>();
        while (!pending.isEmpty()) {
            for (String reference : pending.remove().findValuesAsText("$ref")) {
                if (seen.add(reference)) {
                    JsonNode schema = published.requiredAt(reference.substring(1));
                    pending.add(schema);
                    boolean isObject = schema.path("type").toString().contains("object");
                    if (schema.findValue("enum") != null
                            || (isObject && !schema.path("additionalProperties").asBoolean())) {
                        closed.add(reference);
                    }
                }
            }
        }
        return closed;
    }

    /** Returns the names in the body or query of an operation. */
    static List<String> fields(JsonNode operation) {
        List<String> names = new ArrayList<>();
        operation.path("parameters").forEach(each -> names.add(resolve(each).get("name").asText()));
        resolve(operation.at("/requestBody" + SCHEMA))
                .path("properties")
                .fieldNames()
                .forEachRemaining(names::add);
        return names;
    }

    /** Checks the answer, and the body of a request that was accepted. */
    static void check(HttpRequest request, JsonNode body, int status, JsonNode answer) {
        JsonNode operation =
                SPEC.get("paths")
                        .required(request.uri().getPath())
                        .required(request.method().toLowerCase(Locale.ROOT));
        JsonNode response =
                operation.get("responses").required(status == 200 ? "200" : status / 100 + "XX");
        validate(resolve(response).requiredAt(SCHEMA), answer);
        if (status == 200 && body != null) {
            validate(operation.requiredAt("/requestBody" + SCHEMA), body);
        }
    }

    static void validate(String schema, JsonNode value) {
        validate(SPEC.at("/components/schemas").required(schema), value);
    }

    private static void validate(JsonNode schema, JsonNode value) {
        assertThat(COMPILED.computeIfAbsent(schema, Contract::compile).validate(value))
                .as("%s as %s", value, schema)
                .isEmpty();
    }

    private static Schema compile(JsonNode schema) {
        ObjectNode root = schema.deepCopy();
        root.set("components", SPEC.get("components"));
        return SCHEMAS.getSchema(root);
    }

    private static JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? SPEC.requiredAt(node.get("$ref").asText().substring(1)) : node;
    }
}
