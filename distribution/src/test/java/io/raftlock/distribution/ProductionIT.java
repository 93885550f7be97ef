package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs docs/operate/production.md unchanged, on the machines of three-machines.sh. */
class ProductionIT {
    private static final String PAGE = "docs/operate/production.md";

    /** Checks the result of the page, and renews a certificate as security.md says. */
    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String AFTERWARDS =
            """
            assert_closed lock2.example.org prod/client/ca.pem
            test -z "$(find /run/home -name ca.key)"
            unset RAFT_LOCK_CONFIG
            export RAFT_LOCK_ENDPOINTS=$(cat prod/client/endpoints) RAFT_LOCK_CA=prod/client/ca.pem
            raft-lock run stock/7 --user billing --secret-file billing.secret -- true || true
            health() { curl -fsS --cacert prod/client/ca.pem "https://$1:7501/health" "${@:2}"; }
            for host in $hosts; do health "$host"; done
            %s
            cp prod/ca/n1.{pem,key} /run/home/lock1.example.org/node/tls
            new_key=$(mktemp -p .)
            openssl pkey -in prod/ca/n1.key -pubout >"$new_key"
            health lock1.example.org --pinnedpubkey "$new_key" --retry 30 --retry-delay 1 --retry-all-errors
            """;

    /** Starts the nodes again, with the page's own loop, after all of them have lost their data. */
    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    private static final String WITHOUT_DATA =
            """
            for host in $hosts; do crash $(ip netns pids "$host"); done
            rm -r /run/home/*/node/{data,log}
            %s
            assert_waiting lock1.example.org prod/client/ca.pem /run/home/lock{1,2,3}.example.org/node/log
            """;

    private static final String WITH_ONLY_THE_REQUIRED_KEYS =
            """
            assert_needs_tls ssh lock1.example.org 'RAFT_LOCK_NODE_ID=n1 RAFT_LOCK_DATA_DIR=bare \
                RAFT_LOCK_MEMBERS=n1=10.0.0.1:7102/10.0.0.1:7402 timeout 60 raft-lock/bin/raft-lock server'
            """;

    @Test
    void onlyUsersGetLocksAndLostDataStartNoNewCluster(@TempDir Path folder) throws IOException {
        Unpacked.assumeInstalled("curl", "openssl");
        String prepare =
                ". '%s'%nln -s '%s' .%n"
                        .formatted(
                                Path.of("src/test/resources/three-machines.sh").toAbsolutePath(),
                                Unpacked.built("raft-lock-%s.tar.gz"));
        String steps =
                Section.of(PAGE).stream()
                        .map(step -> precondition(step) + step.script())
                        .collect(joining());
        String start = Section.of(PAGE, "4. Start the nodes").script();
        String renew = Section.of("docs/operate/security.md", "Issue certificates").script();

        String output =
                Machine.run(
                        new Unpacked(folder),
                        prepare
                                + steps
                                + AFTERWARDS.formatted(renew)
                                + WITH_ONLY_THE_REQUIRED_KEYS
                                + WITHOUT_DATA.formatted(
                                        start.substring(0, start.indexOf("export"))));

        assertThat(output)
                .containsPattern("(?m)^billing has token \\d+")
                .contains(
                        "\"billing\" may not acquire \"stock/7\"",
                        "the cluster requires authentication");
    }

    private static String precondition(Section step) {
        return step.title().endsWith("Add users")
                ? "assert_closed lock1.example.org prod/client/ca.pem\n"
                : "";
    }

    @Test
    void thePageStaysShort() throws IOException {
        String page = Files.readString(SourceTree.file(PAGE));

        assertThat(page.split("\\s+", -1)).hasSizeLessThanOrEqualTo(600);
        assertThat(page.lines().filter(line -> line.startsWith("## "))).hasSizeBetween(1, 7);
    }
}
