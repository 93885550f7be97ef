package io.raftlock.server.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.server.config.ConfigFile.MemberEntry;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys that environment variables set, such as {@code session.min-ttl} by {@code
 * RAFT_LOCK_SESSION_MIN_TTL}. They take precedence over the file.
 */
final class ConfigVariables {
    /** All keys, with dots between levels. */
    static final List<String> KEYS = keysOf(ConfigFile.class).toList();

    private static final String PREFIX = "RAFT_LOCK_";
    private static final String MEMBERS = "members";
    private static final Pattern MEMBER = Pattern.compile("([^=/]+)=([^=/]+)/([^=/]+)");

    /** What Kubernetes sets in each container for a service such as raft-lock-api. */
    private static final Pattern SERVICE_LINK = Pattern.compile(".*_(SERVICE_HOST|PORT(_.*)?)");

    private final Map<String, String> values = new LinkedHashMap<>();
    private final ObjectMapper mapper;
    private final ObjectNode inFile;

    /**
     * @param file null if there is none
     */
    ConfigVariables(
            UnaryOperator<@Nullable String> environment,
            @Nullable ConfigFile file,
            ObjectMapper mapper) {
        this.mapper = mapper;
        inFile = file == null ? mapper.createObjectNode() : mapper.valueToTree(file);
        for (String key : KEYS) {
            String value = environment.apply(nameOf(key));
            if (value != null && !value.isBlank() && !isUsedByFile(nameOf(key))) {
                values.put(key, value);
            }
        }
        if (file != null) {
            // Operators have it in their shells for commands, perhaps for another cluster.
            values.remove("admin-secret");
        }
    }

    private static Stream<String> keysOf(Class<?> entry) {
        return Stream.of(entry.getRecordComponents()).flatMap(ConfigVariables::keysOf);
    }

    private static Stream<String> keysOf(RecordComponent field) {
        String key = PropertyNamingStrategies.KebabCaseStrategy.INSTANCE.translate(field.getName());
        return field.getType().isRecord()
                ? keysOf(field.getType()).map(inner -> key + "." + inner)
                : Stream.of(key);
    }

    /** Returns the variable for a key. All entries of a list have the same one. */
    static String nameOf(String key) {
        return PREFIX + withoutIndex(key).toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }

    private static String withoutIndex(String key) {
        return key.replaceFirst("\\[.*", "");
    }

    /** Such a variable means what the file makes of it, as a part of a path for example. */
    private boolean isUsedByFile(String name) {
        return inFile.toString().contains("${" + name + "}");
    }

    boolean sets(String key) {
        return values.containsKey(withoutIndex(key));
    }

    List<String> keys() {
        return List.copyOf(values.keySet());
    }

    /** Returns the keys of the file and of the variables together. */
    ConfigFile merged() {
        ObjectNode all = inFile.deepCopy();
        values.forEach(
                (key, text) -> {
                    JsonNode value = mapper.valueToTree(valueOf(key, text));
                    int dot = key.indexOf('.');
                    ObjectNode parent =
                            dot < 0 ? all : all.withObjectProperty(key.substring(0, dot));
                    parent.set(key.substring(dot + 1), value);
                });
        return mapper.convertValue(all, ConfigFile.class);
    }

    private static Object valueOf(String key, String text) {
        return switch (key) {
            case MEMBERS -> members(text);
            case "api-hosts" -> ValueText.items(text);
            default -> text;
        };
    }

    private static List<MemberEntry> members(String text) {
        List<MemberEntry> members = new ArrayList<>();
        for (String member : ValueText.items(text)) {
            Matcher parts = MEMBER.matcher(member);
            if (!parts.matches()) {
                throw new ConfigException(
                        MEMBERS,
                        ("found %s, expected ID=RAFT/CLIENT such as n1=lock1:7101/lock1:7401,"
                                        + " with commas between members")
                                .formatted(PrintableText.quoted(member)));
            }
            members.add(new MemberEntry(parts.group(1), parts.group(2), parts.group(3)));
        }
        return members;
    }

    /**
     * Returns a warning for each variable that begins like that of a key, but is none. It is no
     * error: commands, scripts and Kubernetes use the same prefix.
     */
    List<String> warnings(Set<String> names) {
        List<String> warnings = new ArrayList<>();
        for (String name : names.stream().sorted().toList()) {
            List<String> similar =
                    KEYS.stream()
                            .filter(
                                    key ->
                                            name.startsWith(
                                                    nameOf(key.replaceFirst("([.-]).*", "$1"))))
                            .map(ConfigVariables::nameOf)
                            .toList();
            if (!similar.isEmpty()
                    && !similar.contains(name)
                    && !isUsedByFile(name)
                    && !SERVICE_LINK.matcher(name).matches()) {
                warnings.add(
                        "the variable %s matches no configuration key and is ignored: did you mean %s?"
                                .formatted(name, String.join(" or ", similar)));
            }
        }
        return warnings;
    }
}
