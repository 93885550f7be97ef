package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Checks the chart and the plain manifest against a real API server, without running nodes. */
class HelmChartIT extends OnKubernetes {
    private static final String VALIDATE =
            "kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f ";

    @Test
    void theApiServerAcceptsTheChartWithEachSetOfValues() throws IOException {
        for (String options :
                List.of(
                        "",
                        "--set bootstrap=true,replicas=5,backup.enabled=true",
                        "--set tls.certManager.enabled=true,serviceMonitor.enabled=true",
                        "-f " + resource("all-values.yaml"))) {
            shell.run(
                    "helm lint --strict helm/raft-lock --set image.repository=$image,config.insecure=true "
                            + options);
            shell.write("objects.json", render(options).builtIn());
            shell.run(VALIDATE + "objects.json");
        }
    }

    @Test
    void theApiServerAcceptsAChartWhoseVersionIsNoValidLabel() {
        // Flux appends a digest. The longer version would be cut off after its dot.
        for (String version : List.of("1.2.3+4f2a9c01be77", "1.2.3+" + "a".repeat(46) + ".b")) {
            shell.run("helm package helm/raft-lock --version " + version);
            shell.run(
                    "helm template raft-lock raft-lock-%s.tgz --set image.repository=$image,config.insecure=true | %s-"
                            .formatted(version, VALIDATE));
        }
    }

    @Test
    void theChartHasTheVersionOfTheProjectAndItsSelectorsMatchTheNodesAlone() throws IOException {
        Manifests chart = render("--set backup.enabled=true");
        JsonNode nodes = chart.get("StatefulSet", "raft-lock").path("spec");
        JsonNode selector = nodes.at("/selector/matchLabels");
        String label = "app.kubernetes.io/name";

        assertThat(nodes.findPath("image").asText())
                .endsWith(":" + System.getProperty("raftlock.version"));
        assertThat(
                        List.of(
                                chart.get("Service", "raft-lock").at("/spec/selector"),
                                chart.get("Service", "raft-lock-api").at("/spec/selector"),
                                chart.get("PodDisruptionBudget", "raft-lock")
                                        .at("/spec/selector/matchLabels")))
                .containsOnly(selector);
        assertThat(chart.get("CronJob", "raft-lock-backup").path("spec").findValues(label))
                .isNotEmpty()
                .doesNotContain(selector.path(label));
    }

    @Test
    void jobsGetTheLabelsAndAnnotationsOfThePodsButNotTheNameThatSelectsTheNodes()
            throws IOException {
        Manifests all = render("--set bootstrap=true -f " + resource("all-values.yaml"));

        for (JsonNode job :
                List.of(all.get("Job", "locks-bootstrap"), all.get("CronJob", "locks-backup"))) {
            JsonNode pod = job.findPath("template").path("metadata");
            assertThat(pod.at("/labels/team").asText()).isEqualTo("platform");
            assertThat(pod.at("/annotations/team").asText()).isEqualTo("platform");
            assertThat(pod.path("labels").path("app.kubernetes.io/name").asText())
                    .isEqualTo("locks-job");
        }
    }

    @Test
    void theApiServiceHasTheRedisPortOnlyIfItIsEnabled() throws IOException {
        Manifests chart = render("--set redis.enabled=true");

        assertThat(chart.get("Service", "raft-lock-api").at("/spec/ports/1/targetPort").asText())
                .isEqualTo("redis");
        assertThat(chart.get("StatefulSet", "raft-lock").findPath("ports"))
                .contains(Manifests.YAML.readTree("{name: redis, containerPort: 7701}"));
        assertThat(shell.run(TEMPLATE)).doesNotContain("7701");
        assertThat(shell.run(TEMPLATE + "--set redis=null"))
                .as("with the values of an older chart, as --reuse-values passes them")
                .doesNotContain("7701");
    }

    @Test
    void anUpgradeIsRefusedOnlyIfItRestartsAPodThatTheMajorityDependsOn() {
        String restart = UPGRADE + "--dry-run=server --set image.tag=next";
        shell.run(INSTALL);
        shell.run(restart);
        setReady(true, true, true);
        shell.run(restart);
        setReady(true, true, false);
        shell.run(restart);

        setReady(true, false, true);
        assertThat(shell.refusal(restart))
                .contains("restart raft-lock-2", "(not ready: raft-lock-1)");
        assertThat(shell.refusal(restart + ",replicas=5")).contains("(not ready: raft-lock-1)");
        shell.run(UPGRADE + "--set logLevel=debug,replicas=5");

        setReady(true, false, true, true, true);
        shell.run(restart);
        assertThat(shell.refusal(restart + ",replicas=3")).contains("(not ready: raft-lock-1)");

        // The finalizer keeps the pod terminating, and still ready.
        shell.run(
                """
                kubectl patch pod raft-lock-0 -p '{"metadata":{"finalizers":["example.org/keep"]}}'
                kubectl delete pod raft-lock-0 --wait=false
                """);
        assertThat(shell.refusal(restart)).contains("(not ready: raft-lock-0, raft-lock-1)");

        shell.run("kubectl annotate statefulset raft-lock checksum/pod-");
        assertThat(shell.refusal(UPGRADE))
                .as("after an older chart")
                .contains("the majority depends on it");
    }

    @Test
    void theChartNeedsTlsAndAUserUnlessItIsInsecure() {
        String withTls = BARE_TEMPLATE + "--set tls.existingSecret=nodes";

        assertThat(shell.refusal(BARE_TEMPLATE))
                .contains("need TLS and a user", "tls.existingSecret", "config.insecure=true");
        assertThat(shell.refusal(withTls)).contains("need a user", "config.insecure=true");
        assertThat(shell.refusal(withTls + " --is-upgrade")).contains("Secure a running cluster");
        assertThat(shell.run(withTls + ",users[0].name=ops,users[0].rights[0].right=administer"))
                .doesNotContainIgnoringCase("insecure");
        assertThat(shell.run("cat kubernetes/raft-lock.yaml"))
                .contains("{name: RAFT_LOCK_TLS_MODE, value: required}")
                .doesNotContainIgnoringCase("insecure");
        assertThat(shell.run(TEMPLATE)).contains("insecure: true");
    }

    @Test
    void aRunningClusterIsNeitherRenamedNorClosedInOneStep() {
        shell.run(INSTALL + "--set config.cluster=production");
        assertThat(shell.run("kubectl get configmap raft-lock -o yaml"))
                .contains("cluster: production");
        setReady(true, true, true);
        shell.run("kubectl wait statefulset raft-lock --for=jsonpath='{.status.readyReplicas}'=3");

        assertThat(shell.refusal(UPGRADE + "--set config.cluster=staging"))
                .contains("set config.cluster=production");

        String secure =
                UPGRADE + "--dry-run=server --set tls.existingSecret=nodes,users[0].name=anyone";
        assertThat(shell.refusal(UPGRADE + "--set config.insecure=false"))
                .contains("set config.insecure=true until");
        assertThat(shell.refusal(secure)).contains("set tls.mode=optional");
        assertThat(shell.refusal(secure + ",tls.mode=optional,config.insecure=false"))
                .contains("and config.insecure=true");
        shell.run(secure + ",tls.mode=optional");
    }

    @Test
    void recreateReturnsOnlyWhenTheOldPodIsGone() {
        shell.run(INSTALL);
        setReady(true, true, true);
        String uid = "kubectl get pod raft-lock-0 --ignore-not-found -o jsonpath='{.metadata.uid}'";
        String before = shell.run(uid);

        // The finalizer keeps the pod until the function waits for it.
        shell.run(
                """
                kubectl patch pod raft-lock-0 -p '{"metadata":{"finalizers":["example.org/keep"]}}'
                sleep() { kubectl patch pod raft-lock-0 -p '{"metadata":{"finalizers":null}}'; }
                recreate pod raft-lock-0 raft-lock-1 missing
                """);

        assertThat(shell.run(uid)).isNotEqualTo(before);
    }

    /** Sets the status of the pods, by ordinal, while no kubelet runs. */
    private void setReady(boolean... isReady) {
        for (int i = 0; i < isReady.length; i++) {
            String pod =
                    "/api/v1/namespaces/%s/pods/raft-lock-%d".formatted(kubelet.namespace(), i);
            Await.value(pod + " exists", Unpacked.BOUND, () -> api.get(pod));
            api.change(
                    "PATCH",
                    pod + "/status",
                    """
                    {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}]}}
                    """
                            .formatted(isReady[i] ? "True" : "False"));
        }
    }

    @Test
    void aMisspeltFieldOrAPrivilegedPodWouldBeNoticed() {
        assertThat(shell.refusal(TEMPLATE + "| sed s/preStop:/prestop:/ |" + VALIDATE + "-"))
                .contains("unknown field");
        assertThat(
                        shell.refusal(
                                TEMPLATE
                                        + "--set podSecurityContext.runAsNonRoot=false |"
                                        + VALIDATE
                                        + "-"))
                .contains("would violate PodSecurity");
        assertThatThrownBy(
                        () -> render("--set tls.certManager.enabled=true | sed s/usages:/usage:/"))
                .hasMessageContaining("Unrecognized field \"usage\"");
    }

    @Test
    void mistakesInTheValuesAreRefusedByName() {
        Map.of(
                        "replicas=4", "'/replicas': value must be one of 3, 5",
                        "backup.enable=true", "'enable' not allowed",
                        "config.bootstrap=true", "'bootstrap' not allowed",
                        "backup.keep=0", "/backup/keep",
                        "image.repository=", "image.repository is not set",
                        "image.repository=locks:1", "move it to image.tag",
                        "tls.existingSecret=a,tls.certManager.enabled=true", "choose one",
                        "users[0].name=ops", "users authenticate with certificates",
                        "tls.existingSecret=a,users[0].name=billing", "billing, would administer")
                .forEach(
                        (value, message) ->
                                assertThat(shell.refusal(TEMPLATE + "--set '" + value + "'"))
                                        .contains(message));
    }

    @Test
    void theAlertsForStuckLocksAreAddedOnRequest() throws IOException {
        Manifests all =
                render("--set prometheusRule.stuckLocks=true -f " + resource("all-values.yaml"));
        JsonNode groups = all.get("PrometheusRule", "locks").at("/spec/groups");
        Path rules = SourceTree.file("monitoring/stuck-lock-alerts.yml");

        assertThat(groups).hasSize(2);
        assertThat(groups.get(1))
                .isEqualTo(Manifests.YAML.readTree(rules.toFile()).at("/groups/0"));
    }

    @Test
    void theRulesAreThoseOfTheProjectAndNoUserCertificateOpensTheRaftPort() throws IOException {
        Manifests all = render("-f " + resource("all-values.yaml"));

        assertThat(all.get("PrometheusRule", "locks").path("spec"))
                .isEqualTo(
                        Manifests.YAML.readTree(SourceTree.file("monitoring/alerts.yml").toFile()));
        assertThat(all.get("Certificate", "locks-user-ops").at("/spec/usages").toString())
                .contains("client auth")
                .doesNotContain("server auth");
        JsonNode nodes = all.get("Certificate", "locks").path("spec");
        assertThat(nodes.path("usages").toString()).contains("server auth");
        assertThat(nodes.path("dnsNames"))
                .contains(all.get("ServiceMonitor", "locks").findPath("serverName"));
    }

    @Test
    void thePlainManifestIsRenderedFromTheChartAndAppliesOverTheReleasedOne() throws IOException {
        String script = SourceTree.file("scripts/render-manifest").toString();
        assertThat(shell.run("'" + script + "' 2>/dev/null"))
                .as("run scripts/render-manifest >distribution/kubernetes/raft-lock.yaml")
                .isEqualTo(Files.readString(Path.of("kubernetes/raft-lock.yaml")).strip());

        shell.run("kubectl apply -f " + resource("released-manifest.yaml"));
        assertThat(shell.run("kubectl apply --warnings-as-errors -f kubernetes/raft-lock.yaml"))
                .contains("statefulset.apps/raft-lock configured");
    }

    private Manifests render(String options) throws IOException {
        return Manifests.parse(shell.run(TEMPLATE + options));
    }

    private static String resource(String name) {
        return "'" + Path.of("src/test/resources", name).toAbsolutePath() + "'";
    }
}
