package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A namespace of the test's API server, and an operator's shell that can reach no other server. */
final class Namespace implements AutoCloseable {
    /** Shorter than the bound of a script, so that a failure comes with the pods' logs. */
    private static final Duration SCRIPT_BOUND = Unpacked.BOUND.minusSeconds(30);

    private final Unpacked archive;
    private final Kubelet kubelet;
    private final Path folder;
    private final Path kubeconfig;
    private final String functions;

    Namespace(ControlPlane api, String name, Path folder) throws IOException {
        this.folder = folder;
        archive = Unpacked.withLinkedJars(Files.createDirectory(folder.resolve("archive")));
        kubeconfig = api.createNamespace(name);
        functions = Section.of("docs/operate/kubernetes.md", "Procedures").script();
        kubelet = new Kubelet(api, name, archive, folder);
    }

    /** Returns the kubelet. No pod runs before it is started. */
    Kubelet kubelet() {
        return kubelet;
    }

    Path write(String file, String text) throws IOException {
        return Files.writeString(archive.folder().resolve(file), text);
    }

    /** Returns the output of a script, which has to succeed. */
    String run(String script) {
        Programs.Result result = attempt(script);
        assertThat(result.exitCode())
                .as(() -> String.join("\n", script, result.output(), kubelet.describe()))
                .isZero();
        return result.output().strip();
    }

    /** Returns the output of a script, which has to fail. */
    String refusal(String script) {
        Programs.Result result = attempt(script);
        assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isNotZero();
        return result.output();
    }

    private Programs.Result attempt(String script) {
        return archive.attempt(
                List.of("timeout", Long.toString(SCRIPT_BOUND.toSeconds())),
                """
                unset "${!HELM_@}" "${!KUBERNETES_@}"
                export KUBECONFIG='%s' HOME='%s' EXEC='%s' image=registry.example.org/locks tag=1
                . '%s'
                %s
                %s
                """
                        .formatted(
                                kubeconfig,
                                folder,
                                kubelet.execScript(""),
                                Path.of("src/test/resources/kubectl.sh").toAbsolutePath(),
                                functions,
                                script));
    }

    @Override
    public void close() throws IOException {
        kubelet.close();
    }
}
