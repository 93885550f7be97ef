package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Installs the service as docs/operate/install.md says, on a machine that is thrown away: see
 * machine.sh.
 */
class ServiceIT {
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
        Unpacked.assumeInstalled("systemd-analyze");
        return Machine.run(archive, "umask 027\n" + script);
    }

    private static String withPackage(String script) {
        Unpacked.assumeInstalled("dpkg");
        return onMachine(
                INSTALL
                        + """
                connect_stranger
                echo "JAVA_HOME=$JAVA_HOME" >>/etc/default/raft-lock
                """
                        + script);
    }

    @Test
    void theDebianPackageRunsANodeAndKeepsItsDataThroughUpgradeAndPurge() {
        String output =
                withPackage(
                        """
                echo RAFT_LOCK_JAVA_OPTS=-XX:TieredStopAtLevel=1 >>/etc/default/raft-lock
                printf '%s\\n' 'node-id: n1' 'admin-secret: only-for-this-test' \
                    'members: [{id: n1, raft: "10.0.0.1:7101", client: "10.0.0.1:7401"}]' >>/etc/raft-lock/node.yaml
                assert_needs_tls run_unit
                upgrade() { /var/lib/dpkg/info/raft-lock.postinst configure 0.5.0 2>&1; }
                advice=$(upgrade)
                [[ $advice == *insecure*'DO NOT RESTART'* ]]
                echo 'RAFT_LOCK_INSECURE="true"' >>/etc/default/raft-lock
                upgrade | grep 'Restart one node at a time'

                node=n1 run_unit RAFT_LOCK_INSECURE=true RAFT_LOCK_BOOTSTRAP=true &
                raft-lock status --endpoints 10.0.0.1:7401 --wait 2m
                """
                                + INSTALL
                                + """
                stat -c '%n %U:%G %a' /etc/raft-lock/node.yaml /var/lib/raft-lock
                find /usr/share/raft-lock ! -user root -o -perm /022 -o ! -perm -004 | diff /dev/null -
                crash $(cat /run/n1.pid)

                bash -c '. /usr/share/bash-completion/completions/raft-lock; complete -p raft-lock'
                perl -e 'do "/etc/needrestart/conf.d/raft-lock.conf"; ($unit, $restarts) = %{$nrconf{override_rc}};
                    exit !($unit && "raft-lock.service" =~ $unit && !$restarts)'
                dpkg --no-triggers --purge raft-lock
                find /etc /run /usr/bin /usr/share -maxdepth 4 -name 'raft-lock*' | diff /dev/null -
                test -f /var/lib/raft-lock/data/identity
                """);

        assertThat(output)
                .contains(
                        "/etc/raft-lock/node.yaml root:raft-lock 640",
                        "/var/lib/raft-lock raft-lock:raft-lock 700",
                        "the configuration of node n1 is valid");
    }

    @Test
    @Tag("long")
    void threeServicesFormAClosedClusterAndNoNewOneAfterLosingTheirData() throws IOException {
        Unpacked.assumeInstalled("curl");
        String output =
                withPackage(
                        """
                raft-lock init prod lock{1,2,3}.example.org
                cp -r prod/nodes/lock1.example.org node
                """
                                + Section.of("docs/operate/install.md", "As a service").script()
                                + """
                timeout 60 sh -c 'until grep "the log level is debug" /run/n1.log; do sleep 0.2; done'
                """
                                + INSTALL
                                + """
                stat -c '%n %U:%G %a' /etc/raft-lock/node.yaml
                test ! -e node/data -a ! -e /var/lib/raft-lock/data/may-bootstrap
                assert_closed lock1.example.org prod/client/ca.pem
                raft-lock users add ops --admin >ops.secret
                raft-lock run orders/42 --user ops --secret-file ops.secret --wait 60s -- true
                unit_command=ExecReload run_unit
                as_service='setpriv --reuid raft-lock --regid raft-lock --clear-groups'
                raft-lock backup /var/lib/raft-lock/backup
                $as_service test -r /var/lib/raft-lock/backup
                for _ in create renew; do
                    raft-lock certs --out /etc/raft-lock/new n1=lock1.example.org
                    $as_service cat /etc/raft-lock/new/{ca.pem,n1.pem,n1.key} >/dev/null
                    $as_service test ! -r /etc/raft-lock/new/ca.key
                done

                crash $(cat /run/n?.pid)
                rm -r /var/lib/raft-lock/{data,n2,n3}
                start_units
                assert_waiting lock1.example.org prod/client/ca.pem /run/n{1,2,3}.log
                """);

        assertThat(output)
                .contains(
                        "/etc/raft-lock/node.yaml root:raft-lock 640",
                        "the configuration of node n1 is valid");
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
