package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.harness.host.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the chart and the blocks of docs/kubernetes.md against a real API server. */
class KubernetesIT {
    private static final String TEMPLATE =
            "helm template raft-lock helm/raft-lock --set image.repository=$image ";
    private static final String INSTALL = TEMPLATE.replace("template", "install");
    private static final String UPGRADE = "helm upgrade raft-lock helm/raft-lock --reuse-values ";
    private static final String VALIDATE =
            "kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f ";
    private static final String CLI = "kubectl exec raft-lock-0 -- raft-lock ";
    private static final String SECRET = "kubectl get secret raft-lock -o jsonpath='{.data}'";
    private static final String AWAIT_SETUP =
            "kubectl wait job -l app.kubernetes.io/component=setup --for=condition=Complete --timeout=4m";
    private static final String UIDS = " -o jsonpath='{.items[*].metadata.uid}'";
    private static final String[] PODS = {"raft-lock-0", "raft-lock-1", "raft-lock-2"};

    private static ControlPlane api;
    private static int namespaces;

    private final List<Holder> holders = new ArrayList<>();
    @TempDir private Path folder;
    private Namespace shell;
    private Kubelet kubelet;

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
        holders.forEach(Holder::close);
        shell.close();
    }

    @Test
    void theApiServerAcceptsTheChartWithEachSetOfValues() throws IOException {
        for (String options :
                List.of(
                        "",
                        "--set bootstrap=true,replicas=5,backup.enabled=true",
                        "--set tls.certManager.enabled=true,serviceMonitor.enabled=true",
                        "-f " + resource("all-values.yaml"))) {
            shell.run("helm lint --strict helm/raft-lock --set image.repository=$image " + options);
            shell.write("objects.json", render(options).builtIn());
            shell.run(VALIDATE + "objects.json");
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
    void theRulesAreThoseOfTheProjectAndNoUserCertificateOpensTheRaftPort() throws IOException {
        Manifests all = render("-f " + resource("all-values.yaml"));

        assertThat(all.get("PrometheusRule", "locks").path("spec"))
                .isEqualTo(Manifests.YAML.readTree(Path.of("../monitoring/alerts.yml").toFile()));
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
        String script = Path.of("../scripts/render-manifest").toAbsolutePath().toString();
        assertThat(shell.run("'" + script + "' 2>/dev/null"))
                .as("run scripts/render-manifest >distribution/kubernetes/raft-lock.yaml")
                .isEqualTo(Files.readString(Path.of("kubernetes/raft-lock.yaml")).strip());

        shell.run("kubectl apply -f " + resource("released-manifest.yaml"));
        assertThat(shell.run("kubectl apply --warnings-as-errors -f kubernetes/raft-lock.yaml"))
                .contains("statefulset.apps/raft-lock configured");
    }

    @Test
    void thePlainManifestFormsAClusterOnlyOnceAndItsPodsStopInOrder() throws IOException {
        kubelet.start();
        shell.run(procedure("Without Helm"));

        String api = "http://" + kubelet.address(PODS[0]) + ":7601/v1/cluster";
        shell.run("curl -fsS -H 'Host: raft-lock-api.%s' %s".formatted(kubelet.namespace(), api));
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
        shell.run(
                """
                bin/raft-lock certs --out tls node=$(echo raft-lock-{0,1,2}.raft-lock.%s.svc.cluster.local | tr ' ' ,)
                kubectl create secret generic nodes --from-file=tls.crt=tls/node.pem \
                    --from-file=tls.key=tls/node.key --from-file=ca.crt=tls/ca.pem
                """
                        .formatted(kubelet.namespace()));
        shell.write(
                "values.yaml",
                """
                bootstrap: true
                tls: {existingSecret: nodes}
                users:
                  - {name: ops, rights: [{right: administer}]}
                  - {name: billing, rights: [{right: acquire, prefix: "-o'rders $(DOMAIN)/"}]}
                """);
        shell.run(INSTALL + "-f values.yaml --wait --wait-for-jobs");

        assertThat(shell.run(CLI + "users list"))
                .containsPattern("ops +certificate +administer everything")
                .contains("acquire \"-o'rders $(DOMAIN)/\"");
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

    private void assertNodesWaitAfterTheLossOfAllData() throws IOException {
        kubelet.wipeVolumes(PODS);
        for (String pod : PODS) {
            Await.until(
                    pod + " refuses to bootstrap",
                    Unpacked.BOUND,
                    () -> kubelet.log(pod).contains("finds no member of its cluster"));
        }
    }

    /** One story, as each step needs a cluster. Each procedure is run a second time by mistake. */
    @Test
    void theProceduresKeepOneHolderAndRisingTokens() throws IOException {
        kubelet.start();
        shell.run(procedure("With Helm"));
        String secret = shell.run(SECRET);
        Holder first = hold();

        upgradeWhileAPodIsDown();
        scaleUpLoseAVolumeAndScaleDown();
        repeatHarmlessly("A volume is lost");
        backUp();
        assertThat(shell.run(SECRET)).isEqualTo(secret);
        first.assertHolds();
        long firstToken = first.token();
        assertThat(shell.run(CLI + "lock report")).contains(Long.toString(firstToken));

        kubelet.loseVolumes("raft-lock-0", "raft-lock-2");
        shell.run(procedure("A majority is lost"));
        Holder second = hold();
        long secondToken = second.token();
        assertThat(secondToken).isGreaterThan(firstToken);
        first.assertHasLost();
        repeatHarmlessly("A majority is lost");
        second.assertHolds();

        kubelet.loseVolumes(PODS);
        shell.run(
                "while kubectl get sts raft-lock -o jsonpath='{.status.readyReplicas}' | grep .; do sleep 1; done");
        shell.run(procedure("Restore a backup"));
        Holder third = hold();
        assertThat(third.token()).isGreaterThan(secondToken);
        second.assertHasLost();
        repeatHarmlessly("Restore a backup");
        third.assertHolds();
    }

    /** The same rollout opens the Redis port. */
    private void upgradeWhileAPodIsDown() throws IOException {
        List<String> steps = Section.of("kubernetes.md", "Upgrade an unhealthy cluster").blocks();
        String openRedis = UPGRADE + "--set redis.enabled=true,config.redis.max-ttl=5s";
        String healthy = "kubectl get pods raft-lock-1 raft-lock-2" + UIDS;
        String before = shell.run(healthy);
        shell.run(
                """
                kubectl create configmap raft-lock-maintenance --from-literal=pods=raft-lock-0
                recreate pod raft-lock-0
                kubectl wait pod/raft-lock-0 --for=create --timeout=3m
                kubectl wait pod/raft-lock-0 --for=jsonpath='{.status.phase}'=Running --timeout=3m
                kubectl delete configmap raft-lock-maintenance
                """);
        assertThat(shell.refusal(openRedis)).contains("Upgrade an unhealthy cluster");

        shell.run(steps.get(0));
        assertThat(shell.run(openRedis)).contains("rollouts are paused");
        shell.run("tag=2\n" + steps.get(1));
        assertThat(shell.run(healthy)).isEqualTo(before);
        shell.run(steps.get(2));

        for (String pod : PODS) {
            String ping = "exec 3<>/dev/tcp/%s/7701; printf 'PING\\r\\n' >&3; head -n 1 <&3";
            assertThat(shell.run(ping.formatted(kubelet.address(pod)))).isEqualTo("+PONG");
        }
    }

    private void scaleUpLoseAVolumeAndScaleDown() throws IOException {
        String pods = "kubectl get pods raft-lock-0 raft-lock-2" + UIDS;
        String before = shell.run(pods);

        shell.run(procedure("Scale up"));
        shell.run(AWAIT_SETUP);
        assertVoters(5);

        kubelet.loseVolumes("raft-lock-1");
        assertThat(shell.refusal(procedure("Scale down").lines().limit(2).collect(joining("\n"))))
                .contains("pre-upgrade hooks failed");
        assertVoters(5);
        shell.run(procedure("A volume is lost"));

        shell.run(procedure("Scale down"));
        assertVoters(3);
        repeatHarmlessly("Scale down");
        assertThat(shell.run(pods)).as("no pod has restarted").isEqualTo(before);
    }

    private void backUp() throws IOException {
        Path backups = Files.createDirectories(kubelet.volume("raft-lock-backups").orElseThrow());
        for (int second = 10; second < 58; second++) {
            Files.createFile(backups.resolve("20200101T0000" + second + "Z.backup"));
        }
        shell.run(procedure("Copy a backup"));

        assertThat(backups.resolve("20200101T000010Z.backup")).doesNotExist();
        assertThat(backups.resolve("20200101T000011Z.backup")).exists();
    }

    /** Runs all lines, as an interactive shell does, whether they fail or not. */
    private void repeatHarmlessly(String title) throws IOException {
        String claims = shell.run("kubectl get pvc" + UIDS);
        shell.run("set +e\n" + procedure(title));
        assertThat(shell.run("kubectl get pvc" + UIDS)).isEqualTo(claims);
        assertVoters(3);
    }

    private void assertVoters(int count) {
        // The output includes standard error, which has a warning during an election.
        List<String> members =
                shell.run(CLI + "members list")
                        .lines()
                        .filter(line -> !line.startsWith("raft-lock: no leader responded"))
                        .skip(1)
                        .toList();
        assertThat(members).hasSize(count).allMatch(line -> line.endsWith("VOTER"));
    }

    private Holder hold() throws IOException {
        Holder holder = new Holder(kubelet, folder);
        holders.add(holder);
        assertThat(holder.token()).isPositive();
        return holder;
    }

    private Manifests render(String options) throws IOException {
        return Manifests.parse(shell.run(TEMPLATE + options));
    }

    private static String resource(String name) {
        return "'" + Path.of("src/test/resources", name).toAbsolutePath() + "'";
    }

    private static String procedure(String title) throws IOException {
        return Section.of("kubernetes.md", title).script();
    }
}
