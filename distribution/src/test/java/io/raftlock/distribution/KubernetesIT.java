package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.raftlock.testkit.host.Await;
import io.raftlock.testkit.host.Programs;
import io.raftlock.testkit.host.ServerProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the manifests without an engine. A pod is a process with a loopback address of its own.
 */
class KubernetesIT {
    private static final String NAME = "raft-lock";
    private static final String NAMESPACE = "locks";
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    private final String text = Files.readString(Path.of("kubernetes/raft-lock.yaml"));
    private final Manifests manifests = Manifests.parse(text);
    private final StatefulSetSpec set = manifests.get(StatefulSet.class, NAME).getSpec();
    private final Container container = set.getTemplate().getSpec().getContainers().get(0);
    private final String network = Unpacked.ownNetwork();
    private final List<ServerProcess> pods = new ArrayList<>();
    @TempDir private Path folder;

    KubernetesIT() throws IOException {}

    @AfterEach
    void endPods() {
        pods.forEach(ServerProcess::close);
    }

    @Test
    void aMisspeltFieldWouldBeNoticed() {
        assertThatThrownBy(() -> Manifests.parse(text.replace("preStop:", "prestop:")))
                .hasMessageContaining("Unrecognized field \"prestop\"");
    }

    @Test
    void theObjectsFitTogetherAndNoPodWaitsForAnotherToBeReady() {
        Service headless = manifests.get(Service.class, set.getServiceName());
        Map<String, String> labels = set.getTemplate().getMetadata().getLabels();

        assertThat(set.getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(headless.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(headless.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(set.getSelector().getMatchLabels()).isEqualTo(labels);
        assertThat(
                        manifests
                                .get(PodDisruptionBudget.class, NAME)
                                .getSpec()
                                .getSelector()
                                .getMatchLabels())
                .isEqualTo(labels);
        for (Service service : List.of(headless, manifests.get(Service.class, "raft-lock-api"))) {
            assertThat(service.getSpec().getSelector()).isEqualTo(labels);
            assertThat(service.getSpec().getPorts())
                    .allMatch(each -> each.getPort() == port(each.getName()));
        }
    }

    @Test
    void podsThatStartBeforeTheirNamesResolveFormAClusterAndStopInOrder() throws IOException {
        Unpacked.assumeInstalled("curl");
        Unpacked archive = Unpacked.in(folder);
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        List<String> names = new ArrayList<>(Files.readAllLines(hosts));
        for (int ordinal = 0; ordinal < set.getReplicas(); ordinal++) {
            String pod = NAME + "-" + ordinal;
            start(pod, address(ordinal), Image.build(archive, folder.resolve(pod)), hosts);
            names.add(
                    "%s %s.%s.%s.svc.cluster.local"
                            .formatted(address(ordinal), pod, set.getServiceName(), NAMESPACE));
        }
        awaitProbes("503");
        Files.write(hosts, names);
        awaitProbes("200");

        ServerProcess first = pods.get(0);
        assertThat(status("raft-lock-api." + NAMESPACE, 0, "api", "/v1/cluster")).isEqualTo("200");
        exec(first, container.getLifecycle().getPreStop().getExec().getCommand());
        exec(first, List.of(NAME, "backup", folder.resolve("backup").toString()));
        first.terminate();
        assertThat(first.awaitExit(Unpacked.BOUND)).as(first.log()).isZero();
        exec(pods.get(1), List.of(NAME, "run", "report", "--wait", "60s", "--", "true"));
    }

    private void start(String name, String address, Image image, Path hosts) throws IOException {
        assertThat(image.environment().get("RAFT_LOCK_DATA_DIR"))
                .startsWith(
                        image.rooted(
                                mount(
                                        set.getVolumeClaimTemplates()
                                                .get(0)
                                                .getMetadata()
                                                .getName())));
        Path config = Files.createDirectories(Path.of(image.rooted(mount("config"))));
        for (var file : manifests.get(ConfigMap.class, NAME).getData().entrySet()) {
            Files.writeString(config.resolve(file.getKey()), file.getValue());
        }
        List<String> command = new ArrayList<>(image.entryPoint());
        container.getArgs().forEach(argument -> command.add(image.rooted(argument)));
        ServerProcess pod = new ServerProcess(name, onPath(command), image.root().resolve("log"));
        Map<String, String> environment = pod.environment();
        image.environment()
                .forEach((key, value) -> environment.put(key, value.replace("0.0.0.0", address)));
        container
                .getEnv()
                .forEach(each -> environment.put(each.getName(), valueOf(each, name, environment)));
        environment.put("JAVA_HOME", Unpacked.JAVA_HOME);
        environment.put("RAFT_LOCK_JAVA_OPTS", "-Djdk.net.hosts.file=" + hosts);
        pods.add(pod);
        pod.start();
    }

    private static String valueOf(EnvVar variable, String pod, Map<String, String> earlier) {
        if (variable.getValue() != null) {
            return REFERENCE
                    .matcher(variable.getValue())
                    .replaceAll(found -> earlier.get(found.group(1)));
        }
        if (variable.getValueFrom().getSecretKeyRef() != null) {
            return "from-the-secret";
        }
        return Map.of("metadata.name", pod, "metadata.namespace", NAMESPACE)
                .get(variable.getValueFrom().getFieldRef().getFieldPath());
    }

    private static void exec(ServerProcess pod, List<String> command) {
        Programs.Result result =
                Programs.run(Unpacked.BOUND, onPath(command), "", pod.environment());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** Has the program looked for on the pod's PATH, not on that of this JVM. */
    private static List<String> onPath(List<String> command) {
        return Stream.concat(Stream.of("env"), command.stream()).toList();
    }

    private void awaitProbes(String expected) {
        HTTPGetAction probe = container.getReadinessProbe().getHttpGet();
        for (ServerProcess pod : pods) {
            int ordinal = pods.indexOf(pod);
            Await.until(
                    "the probe answers " + expected,
                    Duration.ofMinutes(2),
                    () -> {
                        assertThat(pod.isRunning()).as(pod::log).isTrue();
                        return status(
                                        address(ordinal),
                                        ordinal,
                                        probe.getPort().getStrVal(),
                                        probe.getPath())
                                .equals(expected);
                    });
        }
    }

    private String status(String host, int ordinal, String port, String path) {
        String url = "http://%s:%d%s".formatted(address(ordinal), port(port), path);
        return Programs.attempt(
                        List.of(
                                "curl",
                                "-sm10",
                                "-o/dev/null",
                                "-w%{http_code}",
                                "--noproxy",
                                "*",
                                "-HHost: " + host,
                                url))
                .output();
    }

    private String address(int ordinal) {
        return network + (ordinal + 1);
    }

    private int port(String name) {
        return container.getPorts().stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getContainerPort();
    }

    private String mount(String name) {
        return container.getVolumeMounts().stream()
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getMountPath();
    }
}
