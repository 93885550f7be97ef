package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Installs the service as docs/operate/install.md says, on a machine that is thrown away: see
 * machine.sh.
 */
class ServiceIT {
    private static final List<String> NAMESPACES =
            List.of("unshare", "--mount", "--net", "--pid", "--mount-proc", "--kill-child");
    private static final String MACHINE =
            ". '%s'%n".formatted(Path.of("src/test/resources/machine.sh").toAbsolutePath());

    /** The machine's Java need not be from a package. */
    private static final String INSTALL =
            "dpkg --force-depends --no-triggers -i '%s'%n"
                    .formatted(Unpacked.built("raft-lock_%s_all.deb"));

    private static Unpacked archive;

    @BeforeAll
    static void unpack(@TempDir Path folder) {
        archive = Unpacked.in(folder);
    }

    private static String onMachine(String script) {
        Unpacked.assumeInstalled("unshare", "setpriv", "systemd-analyze");
        assumeFalse(Files.exists(Path.of("/etc/raft-lock")), "raft-lock is installed here");
        Programs.Result trial =
                archive.attempt(
                        NAMESPACES,
                        MACHINE + "setpriv --reuid 65534 sh -c 'test -x \"$JAVA_HOME/bin/java\"'");
        assumeTrue(
                trial.exitCode() == 0,
                "needs root, overlays, and a Java for all users: " + trial.output());
        Programs.Result result =
                archive.attempt(NAMESPACES, MACHINE + "set -x; umask 027\n" + script);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    @Test
    void theDebianPackageRunsANodeAndKeepsItsDataThroughUpgradeAndPurge() throws IOException {
        Unpacked.assumeInstalled("dpkg");
        String output =
                onMachine(
                        INSTALL
                                + "secret=long-enough\n"
                                + Section.of("docs/operate/install.md", "As a service").script()
                                + """
                timeout 60 sh -c 'until grep "the log level is debug" /run/n1.log; do sleep 0.2; done'
                """
                                + INSTALL
                                + """
                stat -c '%n %U:%G %a' /etc/raft-lock/node.yaml /var/lib/raft-lock
                find /usr/share/raft-lock ! -user root -o -perm /022 -o ! -perm -004 | diff /dev/null -
                raft-lock run report --wait 60s -- true
                test -f /run/raft-lock/had-data
                unit_command=ExecReload run_unit
                as_service='setpriv --reuid raft-lock --regid raft-lock --clear-groups'
                raft-lock backup /var/lib/raft-lock/backup
                $as_service test -r /var/lib/raft-lock/backup
                for _ in create renew; do
                    raft-lock certs --out /etc/raft-lock/tls n1=lock1.example.org
                    $as_service cat /etc/raft-lock/tls/{ca.pem,n1.pem,n1.key} >/dev/null
                    $as_service test ! -r /etc/raft-lock/tls/ca.key
                done
                rm -r /etc/raft-lock/tls
                bash -c '. /usr/share/bash-completion/completions/raft-lock; complete -p raft-lock'
                dpkg --no-triggers --purge raft-lock
                find /etc /run /usr/bin /usr/share -maxdepth 4 -name 'raft-lock*' | diff /dev/null -
                test -f /var/lib/raft-lock/data/identity
                """);

        assertThat(output)
                .contains(
                        "/etc/raft-lock/node.yaml root:raft-lock 640",
                        "/var/lib/raft-lock raft-lock:raft-lock 700",
                        "A running node keeps its version");
    }

    @Test
    void theDebianPackageLeavesOutTheLibrariesOfOtherSystems() throws IOException {
        assertThat(Files.size(Unpacked.built("raft-lock_%s_all.deb"))).isLessThan(65_000_000);
    }

    @Test
    void theUnitIsValidAndGivesUpOnlyOnARemovedNode() throws IOException {
        String output =
                onMachine(
                        Section.of("docs/operate/install.md", "Without the Debian package").script()
                                + """
                unit=/etc/systemd/system/raft-lock.service
                systemd-analyze verify $unit 2>&1 | sed -n /raft-lock/p | diff /dev/null -
                systemd-analyze security --offline=true --threshold=20 $unit
                run_unit || code=$?
                test $code = 2
                test "$(unit_value RestartPreventExitStatus)" = 7
                test "$(unit_value StartLimitIntervalSec)" = 0
                rmdir /var/lib/raft-lock
                """);

        assertThat(output).contains("/etc/raft-lock/node.yaml: node-id: missing");
    }
}
