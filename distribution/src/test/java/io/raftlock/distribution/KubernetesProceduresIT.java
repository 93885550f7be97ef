package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the procedures of docs/operate/kubernetes.md while a client holds a lock. */
@Tag("long")
class KubernetesProceduresIT extends OnKubernetes {
    private static final String UIDS = " -o jsonpath='{.items[*].metadata.uid}'";

    private final List<Holder> holders = new ArrayList<>();

    @AfterEach
    void stopHolders() {
        holders.forEach(Holder::close);
    }

    /** One story, as each step needs a cluster. Each procedure is run a second time by mistake. */
    @Test
    void theProceduresKeepOneHolderAndRisingTokens() throws IOException {
        kubelet.start();
        shell.run(procedure("Create the certificates") + procedure("With Helm") + AWAIT_SETUP);
        String secret = shell.run(SECRET);
        Holder first = hold();

        upgradeWhileAPodIsDown();
        scaleUpLoseAVolumeAndScaleDown();
        repeatHarmlessly("A volume is lost");
        backUp();
        assertThat(shell.run(SECRET)).isEqualTo(secret);
        first.assertHolds();
        long firstToken = first.token();
        assertThat(shell.run(CLI + "lock orders/report")).contains(Long.toString(firstToken));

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
        assertThat(shell.run("grace=26s\n" + procedure("Restore a backup")))
                .containsPattern("26 ?s");
        Holder third = hold();
        assertThat(third.token()).isGreaterThan(secondToken);
        second.assertHasLost();
        repeatHarmlessly("Restore a backup");
        third.assertHolds();
    }

    /** The same rollout opens the Redis port. */
    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private void upgradeWhileAPodIsDown() throws IOException {
        List<String> steps =
                Section.of("docs/operate/kubernetes.md", "Upgrade an unhealthy cluster").blocks();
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
            String set =
                    "printf 'SET orders/1 x NX PX 1000\\r\\nQUIT\\r\\n' | openssl s_client -quiet -connect %s:7701 || true";
            assertThat(shell.run(set.formatted(kubelet.address(pod)))).contains("-NOAUTH");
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

    private Holder hold() throws IOException {
        Holder holder = new Holder(kubelet, folder);
        holders.add(holder);
        assertThat(holder.token()).isPositive();
        return holder;
    }
}
