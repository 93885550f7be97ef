package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration from environment variables. For example, {@code RAFT_LOCK_SESSION_MIN_TTL} sets
 * {@code session.min-ttl}. Variables take precedence over the file.
 */
final class ConfigVariables {
    /** All keys, with dots between levels. A list counts as one key. */
    static final List<String> KEYS =
            ConfigKeys.names().stream().map(ConfigVariables::withoutIndex).distinct().toList();

    private static final String PREFIX = "RAFT_LOCK_";
    private static final Pattern MEMBER = Pattern.compile("([^=/]+)=([^=/]+)/([^=/]+)");

    /**
     * Matches the variables that Kubernetes sets in each container for a service such as
     * raft-lock-api.
     */
    private static final Pattern SERVICE_LINK = Pattern.compile(".*_(SERVICE_HOST|PORT(_.*)?)");

    private final Map<String, String> values = new LinkedHashMap<>();
    private final RawConfig fileConfig;

    /** Reads the variables. Pass null for {@code file} if there is no configuration file. */
    ConfigVariables(UnaryOperator<@Nullable String> environment, @Nullable RawConfig file) {
        fileConfig = file == null ? new RawConfig() : file;
        for (String key : KEYS) {
            String value = environment.apply(nameOf(key));
            if (value != null && !value.isBlank() && !isUsedByFile(nameOf(key))) {
                values.put(key, value);
            }
        }
        if (file != null) {
            // The admin secret's variable is ignored if there is a configuration file, because
            // operators export the variable for CLI commands, perhaps for another cluster.
            values.remove(ConfigKeys.ADMIN_SECRET.name());
        }
    }

    /** Returns the variable for a key. All entries of a list share one variable. */
    static String nameOf(String key) {
        return PREFIX
                + withoutIndex(key).toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    private static String withoutIndex(String key) {
        int bracket = key.indexOf('[');
        return bracket < 0 ? key : key.substring(0, bracket);
    }

    /**
     * Whether the file refers to the variable, for example within a path. Such a variable does not
     * override a key.
     */
    private boolean isUsedByFile(String name) {
        return fileConfig.usesVariable(name);
    }

    /** Whether an environment variable supplies the key's value. */
    boolean sets(String key) {
        return values.containsKey(withoutIndex(key));
    }

    /** Returns the variables that supply keys of the section. */
    List<String> namesInSection(String section) {
        return values.keySet().stream()
                .filter(key -> key.startsWith(section + "."))
                .map(ConfigVariables::nameOf)
                .toList();
    }

    List<String> keys() {
        return List.copyOf(values.keySet());
    }

    /** Returns the file's configuration with the variables applied on top. */
    RawConfig merged() {
        RawConfig mergedConfig = fileConfig.copy();
        values.forEach(
                (key, text) -> {
                    if (key.equals(RawConfig.MEMBERS)) {
                        setMembers(mergedConfig, text);
                    } else {
                        mergedConfig.set(key, text);
                    }
                });
        return mergedConfig;
    }

    private static void setMembers(RawConfig config, String text) {
        config.clearList(RawConfig.MEMBERS);
        for (String member : ValueText.items(text)) {
            Matcher parts = MEMBER.matcher(member);
            if (!parts.matches()) {
                throw new ConfigException(
                        RawConfig.MEMBERS,
                        ("found %s, expected ID=RAFT/CLIENT such as n1=lock1:7101/lock1:7401,"
                                        + " with commas between members")
                                .formatted(PrintableText.quoted(member)));
            }
            config.addMember(parts.group(1), parts.group(2), parts.group(3));
        }
    }

    /**
     * Returns a warning for each variable that looks like a misspelled key. An unknown variable is
     * not an error, because CLI commands, scripts and Kubernetes also use the prefix {@code
     * RAFT_LOCK_}.
     */
    List<String> warnings(Set<String> variableNames) {
        List<String> warnings = new ArrayList<>();
        List<String> knownNames = KEYS.stream().map(ConfigVariables::nameOf).toList();
        for (String name : variableNames.stream().sorted().toList()) {
            List<String> similarNames =
                    knownNames.stream()
                            .filter(
                                    known ->
                                            startsWithFirstWordOf(name, known)
                                                    || isTypoOf(name, known))
                            .toList();
            if (!similarNames.isEmpty()
                    && !similarNames.contains(name)
                    && !isUsedByFile(name)
                    && !SERVICE_LINK.matcher(name).matches()) {
                warnings.add(
                        "the variable %s matches no configuration key and is ignored: did you mean %s?"
                                .formatted(name, String.join(" or ", similarNames)));
            }
        }
        return warnings;
    }

    private static boolean startsWithFirstWordOf(String variable, String known) {
        int separator = known.indexOf('_', PREFIX.length());
        return variable.regionMatches(0, known, 0, separator < 0 ? known.length() : separator + 1);
    }

    /** Whether the names differ in at most two adjacent characters. */
    private static boolean isTypoOf(String actual, String expected) {
        int firstDifference = Arrays.mismatch(actual.toCharArray(), expected.toCharArray());
        int suffixLength =
                Math.max(0, Math.max(actual.length(), expected.length()) - firstDifference - 2);
        return Math.abs(actual.length() - expected.length()) <= 2
                && actual.regionMatches(
                        actual.length() - suffixLength,
                        expected,
                        expected.length() - suffixLength,
                        suffixLength);
    }
}
