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
    private static final String AFTERWARDS =
            """
            test "$(grep -lx 'bootstrap: false' /run/home/*/node/node.yaml | wc -l)" = 3
            test -z "$(find /run/home -name ca.key)"
            unset RAFT_LOCK_CONFIG
            export RAFT_LOCK_ENDPOINTS=$(cat prod/client/endpoints) RAFT_LOCK_CA=prod/client/ca.pem
            raft-lock run stock/7 --user billing --secret-file billing.secret -- true || true
            raft-lock locks || true
            health() { curl -fsS --cacert prod/client/ca.pem "https://$1:7501/health" "${@:2}"; }
            for host in $hosts; do health "$host"; done
            %s
            cp prod/ca/n1.{pem,key} /run/home/lock1.example.org/node/tls
            new_key=$(mktemp -p .)
            openssl pkey -in prod/ca/n1.key -pubout >"$new_key"
            health lock1.example.org --pinnedpubkey "$new_key" --retry 30 --retry-delay 1 --retry-all-errors
            """;

    @Test
    void anApplicationLocksAsItsOwnUser(@TempDir Path folder) throws IOException {
        Unpacked.assumeInstalled("curl", "openssl");
        String prepare =
                ". '%s'%nln -s '%s' .%n"
                        .formatted(
                                Path.of("src/test/resources/three-machines.sh").toAbsolutePath(),
                                Unpacked.built("raft-lock-%s.tar.gz"));
        String steps = Section.of(PAGE).stream().map(Section::script).collect(joining());
        String renew = Section.of("docs/operate/security.md", "Issue certificates").script();

        String output =
                Machine.run(new Unpacked(folder), prepare + steps + AFTERWARDS.formatted(renew));

        assertThat(output)
                .containsPattern("(?m)^billing has token \\d+")
                .contains(
                        "\"billing\" may not acquire \"stock/7\"",
                        "the cluster requires authentication");
    }

    @Test
    void thePageStaysShort() throws IOException {
        String page = Files.readString(SourceTree.file(PAGE));

        assertThat(page.split("\\s+", -1)).hasSizeLessThanOrEqualTo(600);
        assertThat(page.lines().filter(line -> line.startsWith("## "))).hasSizeBetween(1, 8);
    }
}
