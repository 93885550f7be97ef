package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;

/** Installs clusters from the chart and the plain manifest. */
@Tag("long")
class KubernetesIT extends OnKubernetes {
    @Test
    void thePlainManifestFormsAClusterOnlyOnceAndItsPodsStopInOrder() throws IOException {
        kubelet.start();
        shell.run(procedure("Create the certificates") + procedure("Without Helm"));

        assertClosed();
        shell.run(
                "curl -fsS --cacert tls/ca.pem --connect-to ::%s: https://raft-lock-api:7601/v1/cluster"
                        .formatted(kubelet.address(PODS[0])));
        // Unlike recreate, this leaves the pod its grace period.
        shell.run("kubectl delete pod raft-lock-1 --wait=false");
        Await.until(
                "the old pod is gone",
                Unpacked.BOUND,
                () ->
                        kubelet.get("pods/raft-lock-1")
                                .filter(pod -> pod.path("metadata").has("deletionTimestamp"))
                                .isEmpty());
        shell.run("kubectl rollout status statefulset raft-lock");
        assertThat(kubelet.hasStoppedInOrder("raft-lock-1")).as(kubelet::describe).isTrue();
        assertNodesWaitAfterTheLossOfAllData();
    }

    @Test
    void usersGetTheirRightsOverTlsAndAReinstallationCannotBootstrap() throws IOException {
        kubelet.start();
        shell.run(procedure("Create the certificates"));
        shell.write(
                "values.yaml",
                """
                bootstrap: true
                tls: {existingSecret: raft-lock-tls}
                users:
                  - {name: ops, rights: [{right: administer}]}
                  - {name: billing, rights: [{right: acquire, prefix: "-o'rders $(DOMAIN)/"}]}
                """);
        shell.run(
                BARE_TEMPLATE.replace("template", "install")
                        + "-f values.yaml --wait --wait-for-jobs");

        assertThat(shell.run(CLI + "users list"))
                .containsPattern("ops +certificate +administer everything")
                .contains("acquire \"-o'rders $(DOMAIN)/\"");
        assertClosed();
        assertNodesWaitAfterTheLossOfAllData();

        String secret = shell.run(SECRET);
        shell.run("helm uninstall raft-lock");
        assertThat(shell.refusal(INSTALL + "-f values.yaml")).contains("has run here before");
        assertThat(shell.run(INSTALL)).contains("nodes with empty volumes wait");
        assertThat(shell.run(SECRET)).isEqualTo(secret);
    }

    @Test
    void scalingDownWithoutHooksLeavesNoDeadVoters() {
        kubelet.start();
        shell.run(INSTALL + "--set bootstrap=true,replicas=5 --wait");
        assertVoters(5);

        shell.run(UPGRADE + "--set replicas=3 --no-hooks");
        shell.run(AWAIT_SETUP);

        assertVoters(3);
    }

    private void assertClosed() {
        shell.run(
                """
                . '%s'
                export PATH=$PWD/bin:$PATH RAFT_LOCK_JAVA_OPTS='%s'
                assert_closed %s tls/ca.pem --connect-to ::%s:
                """
                        .formatted(
                                Path.of("src/test/resources/stranger.sh").toAbsolutePath(),
                                kubelet.javaOptions(),
                                kubelet.hostName(PODS[0]),
                                kubelet.address(PODS[0])));
    }

    private void assertNodesWaitAfterTheLossOfAllData() throws IOException {
        kubelet.wipeVolumes(PODS);
        for (String pod : PODS) {
            Await.until(
                    pod + " refuses to bootstrap",
                    Unpacked.BOUND,
                    () -> kubelet.log(pod).contains("finds no member of its cluster"));
        }
    }
}
