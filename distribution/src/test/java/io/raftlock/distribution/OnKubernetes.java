package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;

/** Gives a test class a real control plane, and each of its tests a namespace. */
abstract class OnKubernetes {
    static final String BARE_TEMPLATE =
            "helm template raft-lock helm/raft-lock --set image.repository=$image ";
    static final String TEMPLATE = BARE_TEMPLATE + "--set config.insecure=true ";
    static final String INSTALL = TEMPLATE.replace("template", "install");
    static final String UPGRADE = "helm upgrade raft-lock helm/raft-lock --reuse-values ";
    static final String CLI = "kubectl exec raft-lock-0 -- raft-lock ";
    static final String SECRET = "kubectl get secret raft-lock -o jsonpath='{.data}'";
    static final String AWAIT_SETUP =
            "kubectl wait job -l app.kubernetes.io/component=setup --for=condition=Complete --timeout=4m";
    static final String[] PODS = {"raft-lock-0", "raft-lock-1", "raft-lock-2"};

    static ControlPlane api;
    private static int namespaces;

    @TempDir Path folder;
    Namespace shell;
    Kubelet kubelet;

    @BeforeAll
    static void startControlPlane(@TempDir Path folder)
            throws IOException, GeneralSecurityException {
        Unpacked.assumeInstalled(
                "helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager");
        Unpacked.assumeInstalled("curl", "openssl", "flock");
        api = new ControlPlane(folder);
        api.start();
    }

    @AfterAll
    static void stopControlPlane() {
        if (api != null) {
            api.close();
        }
    }

    @BeforeEach
    void createNamespace() throws IOException {
        namespaces++;
        shell = new Namespace(api, "locks-" + namespaces, folder);
        kubelet = shell.kubelet();
    }

    @AfterEach
    void endProcesses() throws IOException {
        shell.close();
    }

    void assertVoters(int count) {
        // The output includes standard error, which has a warning during an election.
        List<String> members =
                shell.run(CLI + "members list")
                        .lines()
                        .filter(line -> !line.startsWith("raft-lock: no leader responded"))
                        .skip(1)
                        .toList();
        assertThat(members).hasSize(count).allMatch(line -> line.endsWith("VOTER"));
    }

    static String procedure(String title) throws IOException {
        return Section.of("docs/operate/kubernetes.md", title).script();
    }
}
