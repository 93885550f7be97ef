package io.raftlock.distribution;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Stands in for the scheduler, kubelet, storage and DNS of one namespace. A claim is a directory,
 * and a pod is a process with a loopback address of its own. The monitor guards all state.
 */
final class Kubelet implements AutoCloseable {
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final String network = Unpacked.ownNetwork();
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, Pod> podsByUid = new LinkedHashMap<>();
    private final Map<String, Exception> failures = new ConcurrentHashMap<>();
    private final ControlPlane api;
    private final String namespace;
    private final Unpacked archive;
    private final Path folder;

    Kubelet(ControlPlane api, String namespace, Unpacked archive, Path folder) throws IOException {
        this.api = api;
        this.namespace = namespace;
        this.archive = archive;
        this.folder = folder;
        Files.createDirectories(folder.resolve("exec"));
        Files.writeString(hosts(), "127.0.0.1 localhost\n");
    }

    void start() {
        var _ = loop.scheduleWithFixedDelay(this::sync, 0, 250, TimeUnit.MILLISECONDS);
    }

    /** Returns the file that stands in for DNS. */
    Path hosts() {
        return folder.resolve("hosts");
    }

    /** Returns the JVM options of the pods and their clients. */
    String javaOptions() {
        return archive.javaOptions() + " -Djdk.net.hosts.file=" + hosts();
    }

    /** Returns the script that runs its arguments in the pod. It exists while the pod runs. */
    Path execScript(String pod) {
        return folder.resolve("exec").resolve(pod);
    }

    private synchronized void sync() {
        try {
            Map<String, JsonNode> wanted = new LinkedHashMap<>();
            for (JsonNode pod : get("pods").orElseThrow().path("items")) {
                wanted.put(pod.at("/metadata/uid").asText(), pod);
                register(pod);
            }
            for (var each : podsByUid.entrySet()) {
                if (!wanted.containsKey(each.getKey())) {
                    each.getValue().kill();
                }
            }
            for (var each : wanted.entrySet()) {
                if (!podsByUid.containsKey(each.getKey())) {
                    Path root = folder.resolve("pods").resolve(each.getKey());
                    podsByUid.put(
                            each.getKey(),
                            new Pod(this, each.getValue(), Image.build(archive, root)));
                }
                podsByUid.get(each.getKey()).sync(each.getValue());
            }
        } catch (IOException | RuntimeException failure) {
            failures.put(failure.toString(), failure);
        }
    }

    /** As in DNS, a pod has a name only if its headless Service publishes it before it is ready. */
    private void register(JsonNode pod) throws IOException {
        String name = pod.at("/metadata/name").asText();
        String subdomain = pod.at("/spec/subdomain").asText();
        if (addresses.containsKey(name)) {
            return;
        }
        addresses.put(name, network + (addresses.size() + 1));
        if (!subdomain.isEmpty()
                && get("services/" + subdomain)
                        .filter(each -> each.at("/spec/clusterIP").asText().equals("None"))
                        .filter(each -> each.at("/spec/publishNotReadyAddresses").asBoolean())
                        .isPresent()) {
            Files.writeString(
                    hosts(),
                    "%s %s.%s.%s.svc.cluster.local\n"
                            .formatted(addresses.get(name), name, subdomain, namespace),
                    StandardOpenOption.APPEND);
        }
    }

    synchronized String address(String pod) {
        return addresses.get(pod);
    }

    /** Returns the name of a pod of the release raft-lock. */
    String hostName(String pod) {
        return "%s.raft-lock.%s.svc.cluster.local".formatted(pod, namespace);
    }

    String namespace() {
        return namespace;
    }

    Optional<JsonNode> get(String path) {
        return api.get("/api/v1/namespaces/" + namespace + "/" + path);
    }

    void change(String method, String path, String body) {
        api.change(method, "/api/v1/namespaces/" + namespace + "/" + path, body);
    }

    /** Returns the directory of a claim; empty if it is missing, being deleted, or lost. */
    Optional<Path> volume(String claim) {
        return get("persistentvolumeclaims/" + claim)
                .filter(found -> !found.path("metadata").has("deletionTimestamp"))
                .map(found -> folder.resolve("volumes").resolve(found.at("/metadata/uid").asText()))
                .filter(volume -> !Files.exists(lossOf(volume)));
    }

    private static Path lossOf(Path volume) {
        return volume.resolveSibling(volume.getFileName() + ".lost");
    }

    /** Kills the pods' containers, which cannot start again before their claims are replaced. */
    synchronized void loseVolumes(String... pods) throws IOException {
        for (String pod : pods) {
            Path volume = volume("data-" + pod).orElseThrow();
            kill(pod);
            Files.move(volume, lossOf(volume));
        }
    }

    /** Kills the pods' containers, which start again in the same pods with empty volumes. */
    synchronized void wipeVolumes(String... pods) throws IOException {
        for (String pod : pods) {
            Path volume = volume("data-" + pod).orElseThrow();
            kill(pod);
            Files.move(volume, volume.resolveSibling(volume.getFileName() + ".wiped"));
        }
    }

    private void kill(String name) throws IOException {
        for (Pod pod : podsByUid.values()) {
            if (pod.name().equals(name)) {
                pod.kill();
            }
        }
    }

    /** Returns the output of the newest pod with that name since its container last started. */
    synchronized String log(String name) {
        return podsByUid.values().stream()
                .filter(pod -> pod.name().equals(name))
                .reduce((older, newer) -> newer)
                .map(Pod::log)
                .orElse("");
    }

    /** Whether a pod with that name was deleted, and its hook and its process both succeeded. */
    synchronized boolean hasStoppedInOrder(String name) {
        return podsByUid.values().stream()
                .anyMatch(pod -> pod.name().equals(name) && pod.hasStoppedInOrder());
    }

    /** Describes what has happened, for a failed test. */
    synchronized String describe() {
        List<String> parts = new ArrayList<>(failures.keySet());
        for (Pod pod : podsByUid.values()) {
            List<String> lines = pod.log().lines().toList();
            parts.add(
                    lines.stream()
                            .skip(Math.max(0, lines.size() - 10))
                            .collect(Collectors.joining("\n", "-- " + pod.name() + "\n", "")));
        }
        return String.join("\n", parts);
    }

    @Override
    public void close() throws IOException {
        loop.shutdown();
        try {
            loop.awaitTermination(Unpacked.BOUND.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            for (Pod pod : podsByUid.values()) {
                pod.kill();
            }
        }
    }
}
