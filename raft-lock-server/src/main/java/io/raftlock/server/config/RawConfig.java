package io.raftlock.server.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

/** The unparsed text of a configuration, addressed by keys such as {@code members[0].id}. */
final class RawConfig {
    static final String MEMBERS = "members";

    private final ObjectNode root;

    RawConfig() {
        this(JsonNodeFactory.instance.objectNode());
    }

    RawConfig(ObjectNode root) {
        this.root = root;
    }

    RawConfig copy() {
        return new RawConfig(root.deepCopy());
    }

    @Nullable String text(String key) {
        return at(key).textValue();
    }

    boolean hasSection(String key) {
        return at(key).isObject();
    }

    int sizeOf(String list) {
        return at(list).size();
    }

    boolean usesVariable(String name) {
        return root.toString().contains("${" + name + "}");
    }

    /** Sets a value, or a list of values that are separated by commas or spaces. */
    void set(String key, @Nullable String text) {
        int dot = key.indexOf('.');
        ObjectNode section = dot < 0 ? root : root.withObjectProperty(key.substring(0, dot));
        String field = key.substring(dot + 1);
        if (text != null && ConfigKeys.names().contains(key + "[]")) {
            ArrayNode list = section.putArray(field);
            ValueText.items(text).forEach(list::add);
        } else {
            section.put(field, text);
        }
    }

    void clearMembers() {
        root.remove(MEMBERS);
    }

    void addMember(@Nullable String id, @Nullable String raft, @Nullable String client) {
        root.withArrayProperty(MEMBERS)
                .addObject()
                .put("id", id)
                .put("raft", raft)
                .put("client", client);
    }

    private JsonNode at(String key) {
        return root.at("/" + key.replace("]", "").replace('[', '/').replace('.', '/'));
    }
}
