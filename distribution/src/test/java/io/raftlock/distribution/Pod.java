package io.raftlock.distribution;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The life cycle of a pod with one container. Its {@link Kubelet} makes all calls. */
final class Pod {
    private static final Duration RESTART_DELAY = Duration.ofSeconds(3);
    private static final Duration PROBE_PERIOD = Duration.ofSeconds(1);

    private final Kubelet kubelet;
    private final String name;
    private final String uid;
    private final JsonNode spec;
    private final Image image;
    private final Container container;
    private ServerProcess process;
    private ServerProcess probe;
    private ServerProcess preStop;
    private int starts;
    private boolean isActive;
    private boolean isReady;
    private boolean isTerminated;
    private Instant nextStart = Instant.MIN;
    private Instant nextProbe = Instant.MIN;
    private Instant deleted;
    private String reported = "";

    Pod(Kubelet kubelet, JsonNode pod, Image image) {
        this.kubelet = kubelet;
        this.image = image;
        name = pod.at("/metadata/name").asText();
        uid = pod.at("/metadata/uid").asText();
        spec = pod.path("spec");
        container = new Container(kubelet, pod, image);
    }

    String name() {
        return name;
    }

    String log() {
        return process == null ? "" : process.log();
    }

    boolean hasStoppedInOrder() {
        return isTerminated
                && preStop != null
                && preStop.awaitExit(Duration.ZERO) == 0
                && process.awaitExit(Duration.ZERO) == 0;
    }

    /** Takes the next step toward what the API server says, and never waits. */
    void sync(JsonNode pod) throws IOException {
        if (pod.path("metadata").has("deletionTimestamp")) {
            stop(Duration.ofSeconds(pod.at("/metadata/deletionGracePeriodSeconds").asLong()));
        } else if (!pod.path("spec").has("nodeName")) {
            if (container.mountVolumes()) {
                kubelet.change(
                        "POST",
                        "pods/" + name + "/binding",
                        """
                        {"metadata": {"name": "%s", "uid": "%s"}, "target": {"name": "machine"}}
                        """
                                .formatted(name, uid));
            }
        } else if (isActive && process.isRunning()) {
            probe();
            report("Running");
        } else if (isActive) {
            kill();
        } else if (process != null && !spec.path("restartPolicy").asText().equals("Always")) {
            reportEnd();
        } else {
            isReady = false;
            if (process != null) {
                report("Running");
            }
            if (Instant.now().isAfter(nextStart) && container.mountVolumes()) {
                start();
            }
        }
    }

    private void start() throws IOException {
        Optional<Map<String, String>> environment = container.environment();
        if (environment.isEmpty()) {
            return;
        }
        String variables =
                environment.get().entrySet().stream()
                        .map(each -> quoted(each.getKey() + "=" + each.getValue()))
                        .collect(Collectors.joining(" "));
        // Arguments that name the pod's files get the paths that these have here.
        Files.writeString(
                image.root().resolve("exec"),
                "exec env -i %s \"${@/#\\/etc\\//%s/etc/}\"\n".formatted(variables, image.root()));
        process = launch("log-" + ++starts, inContainer(container.command(environment.get())));
        Files.copy(
                image.root().resolve("exec"),
                kubelet.execScript(name),
                StandardCopyOption.REPLACE_EXISTING);
        isActive = true;
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private List<String> inContainer(List<String> command) {
        List<String> all = new ArrayList<>(List.of("bash", image.root() + "/exec"));
        all.addAll(command);
        return all;
    }

    private ServerProcess launch(String log, List<String> command) {
        Path file = image.root().resolve(log);
        ServerProcess started = new ServerProcess(name, command, file);
        started.start();
        return started;
    }

    private void probe() {
        Optional<String> url = container.probeUrl();
        if (url.isEmpty()) {
            isReady = true;
        } else if (probe != null && !probe.isRunning()) {
            isReady = probe.awaitExit(Duration.ZERO) == 0;
            probe = null;
        } else if (probe == null && Instant.now().isAfter(nextProbe)) {
            // The kubelet does not verify certificates either.
            probe = launch("probe", List.of("curl", "-fskm30", "--noproxy", "*", url.get()));
            nextProbe = Instant.now().plus(PROBE_PERIOD);
        }
    }

    /** Runs the hook, sends SIGTERM, and kills what is left at the end of the grace period. */
    private void stop(Duration grace) throws IOException {
        if (deleted == null) {
            deleted = Instant.now();
            if (isActive && !container.preStop().isEmpty()) {
                preStop = launch("pre-stop", inContainer(container.preStop()));
            }
        }
        if (!isActive || !process.isRunning() || Instant.now().isAfter(deleted.plus(grace))) {
            kill();
            reportEnd();
            kubelet.change(
                    "DELETE",
                    "pods/" + name,
                    "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"%s\"}}"
                            .formatted(uid));
        } else if (!isTerminated && (preStop == null || !preStop.isRunning())) {
            isTerminated = true;
            ProcessHandle.of(process.lastPid()).ifPresent(this::terminate);
        }
    }

    /** The container's other processes end with its first one. */
    private void terminate(ProcessHandle first) {
        List<ProcessHandle> others = first.descendants().toList();
        first.destroy();
        var _ = first.onExit().thenRun(() -> others.forEach(ProcessHandle::destroyForcibly));
    }

    /** Ends all processes of the container. */
    void kill() throws IOException {
        if (!isActive) {
            return;
        }
        isActive = false;
        Files.deleteIfExists(kubelet.execScript(name));
        for (ServerProcess each : new ServerProcess[] {process, probe, preStop}) {
            if (each != null && each.isRunning()) {
                List<ProcessHandle> others =
                        ProcessHandle.of(each.lastPid()).stream()
                                .flatMap(ProcessHandle::descendants)
                                .toList();
                each.kill();
                others.forEach(ProcessHandle::destroyForcibly);
            }
        }
        probe = null;
        nextStart = Instant.now().plus(RESTART_DELAY);
    }

    private void reportEnd() {
        isReady = false;
        report(process != null && process.awaitExit(Duration.ZERO) == 0 ? "Succeeded" : "Failed");
    }

    private void report(String phase) {
        String ready = isReady ? "True" : "False";
        if (!reported.equals(phase + ready)) {
            kubelet.change(
                    "PATCH",
                    "pods/" + name + "/status",
                    """
                    {"metadata": {"uid": "%s"}, "status": {"phase": "%s", "conditions": [
                      {"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
                    """
                            .formatted(uid, phase, ready, Instant.now()));
            reported = phase + ready;
        }
    }
}
