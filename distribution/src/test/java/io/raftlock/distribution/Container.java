package io.raftlock.distribution;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command, environment and files of a pod's container, as they are at each of its starts. */
record Container(Kubelet kubelet, JsonNode pod, Image image) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");

    private JsonNode spec() {
        return pod.at("/spec/containers/0");
    }

    private String address() {
        return kubelet.address(pod.at("/metadata/name").asText());
    }

    List<String> command(Map<String, String> environment) {
        List<String> command =
                new ArrayList<>(
                        spec().has("command") ? words(spec().path("command")) : image.entryPoint());
        command.addAll(words(spec().path("args")));
        return command.stream().map(word -> expanded(word, environment)).toList();
    }

    List<String> preStop() {
        return words(spec().at("/lifecycle/preStop/exec/command"));
    }

    private static List<String> words(JsonNode array) {
        List<String> words = new ArrayList<>();
        array.forEach(word -> words.add(word.asText()));
        return words;
    }

    private static String expanded(String text, Map<String, String> variables) {
        return REFERENCE
                .matcher(text)
                .replaceAll(
                        found ->
                                Matcher.quoteReplacement(
                                        found.group(1) == null
                                                ? "$"
                                                : variables.getOrDefault(
                                                        found.group(1), found.group())));
    }

    Optional<String> probeUrl() {
        JsonNode get = spec().at("/readinessProbe/httpGet");
        if (get.isMissingNode()) {
            return Optional.empty();
        }
        return Optional.of(
                "%s://%s:%d%s"
                        .formatted(
                                get.path("scheme").asText().toLowerCase(Locale.ROOT),
                                address(),
                                named(spec().path("ports"), get.path("port"))
                                        .path("containerPort")
                                        .asInt(),
                                get.path("path").asText()));
    }

    private static JsonNode named(JsonNode array, JsonNode name) {
        for (JsonNode each : array) {
            if (each.path("name").equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException(name + " is not in " + array);
    }

    /** Returns the variables; empty while a ConfigMap or Secret that they need is missing. */
    Optional<Map<String, String>> environment() {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode source : spec().path("envFrom")) {
            JsonNode reference = source.path("configMapRef");
            Optional<Map<String, String>> data = data("configmaps", reference.path("name"));
            if (data.isEmpty() && !reference.path("optional").asBoolean()) {
                return Optional.empty();
            }
            data.ifPresent(variables::putAll);
        }
        for (JsonNode variable : spec().path("env")) {
            Optional<String> value = valueOf(variable, variables);
            if (value.isEmpty() && !variable.findPath("optional").asBoolean()) {
                return Optional.empty();
            }
            value.ifPresent(text -> variables.put(variable.path("name").asText(), text));
        }
        image.environment().forEach(variables::putIfAbsent);
        variables.replaceAll((key, text) -> text.replace("0.0.0.0", address()));
        variables.put("JAVA_HOME", Unpacked.JAVA_HOME);
        variables.put("RAFT_LOCK_CACHE_DIR", "none");
        variables.merge(
                "RAFT_LOCK_JAVA_OPTS",
                kubelet.javaOptions() + " -Djava.io.tmpdir=" + image.rooted("/tmp"),
                (own, added) -> own + " " + added);
        return Optional.of(variables);
    }

    private Optional<String> valueOf(JsonNode variable, Map<String, String> earlier) {
        JsonNode from = variable.path("valueFrom");
        if (from.isMissingNode()) {
            return Optional.of(image.rooted(expanded(variable.path("value").asText(), earlier)));
        }
        if (from.has("fieldRef")) {
            String field = from.at("/fieldRef/fieldPath").asText();
            return Optional.of(pod.at("/" + field.replace('.', '/')).asText());
        }
        return data(from.has("secretKeyRef") ? "secrets" : "configmaps", from.findPath("name"))
                .map(data -> data.get(from.findPath("key").asText()));
    }

    private Optional<Map<String, String>> data(String kind, JsonNode name) {
        Optional<JsonNode> object = kubelet.get(kind + "/" + name.asText());
        if (object.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> data = new HashMap<>();
        for (var each : object.get().path("data").properties()) {
            String text = each.getValue().asText();
            data.put(
                    each.getKey(),
                    kind.equals("secrets")
                            ? new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)
                            : text);
        }
        return Optional.of(data);
    }

    /** Returns whether all volumes are there. */
    boolean mountVolumes() throws IOException {
        for (JsonNode mount : spec().path("volumeMounts")) {
            JsonNode volume = named(pod.at("/spec/volumes"), mount.path("name"));
            if (!mount(volume, Path.of(image.rooted(mount.path("mountPath").asText())))) {
                return false;
            }
        }
        return true;
    }

    private boolean mount(JsonNode volume, Path at) throws IOException {
        if (volume.has("persistentVolumeClaim")) {
            Optional<Path> directory = kubelet.volume(volume.findPath("claimName").asText());
            if (directory.isPresent()) {
                Files.createDirectories(at.resolveSibling(""));
                Files.deleteIfExists(at);
                Files.createSymbolicLink(at, Files.createDirectories(directory.get()));
            }
            return directory.isPresent();
        }
        Files.createDirectories(at);
        if (volume.has("emptyDir")) {
            return true;
        }
        Optional<Map<String, String>> files =
                volume.has("secret")
                        ? data("secrets", volume.at("/secret/secretName"))
                        : data("configmaps", volume.at("/configMap/name"));
        List<String> items = volume.findPath("items").findValuesAsText("key");
        for (var file : files.orElse(Map.of()).entrySet()) {
            if (items.isEmpty() || items.contains(file.getKey())) {
                Files.writeString(at.resolve(file.getKey()), file.getValue());
            }
        }
        return files.isPresent();
    }
}
