package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The unparsed text of a configuration, addressed by keys such as {@code members[0].id}. This class
 * must not use SnakeYAML, which embedded nodes lack.
 */
final class RawConfig {
    static final String MEMBERS = "members";

    private final Map<String, @Nullable String> texts = new HashMap<>();
    private final Set<String> sections = new HashSet<>();
    private final Map<String, Integer> listSizes = new HashMap<>();

    RawConfig copy() {
        RawConfig copy = new RawConfig();
        copy.texts.putAll(texts);
        copy.sections.addAll(sections);
        copy.listSizes.putAll(listSizes);
        return copy;
    }

    @Nullable String text(String key) {
        return texts.get(key);
    }

    boolean hasSection(String key) {
        return sections.contains(key);
    }

    int sizeOf(String listKey) {
        return listSizes.getOrDefault(listKey, 0);
    }

    boolean usesVariable(String name) {
        return texts.values().stream()
                .anyMatch(text -> text != null && text.contains("${" + name + "}"));
    }

    /** Sets a value, or a list of values that are separated by commas or spaces. */
    void set(String key, @Nullable String text) {
        if (key.contains(".")) {
            addSection(key.substring(0, key.lastIndexOf('.')));
        }
        if (text != null && ConfigKeys.names().contains(key + "[]")) {
            clearList(key);
            ValueText.items(text).forEach(item -> texts.put(addEntry(key), item));
        } else {
            texts.put(key, text);
        }
    }

    void addSection(String key) {
        sections.add(key);
    }

    /** Appends an entry to a list, and returns its key. */
    String addEntry(String listKey) {
        return listKey + "[" + (listSizes.merge(listKey, 1, Integer::sum) - 1) + "]";
    }

    void clearList(String listKey) {
        listSizes.remove(listKey);
    }

    void addMember(@Nullable String id, @Nullable String raft, @Nullable String client) {
        String key = addEntry(MEMBERS);
        set(key + ".id", id);
        set(key + ".raft", raft);
        set(key + ".client", client);
    }
}
