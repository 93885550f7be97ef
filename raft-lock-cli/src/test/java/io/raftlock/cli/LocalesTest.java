package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.TestNodes;
import io.raftlock.server.memory.MemoryNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Names, paths and output under locales other than UTF-8. */
class LocalesTest {
    private static MemoryNode node;
    private static Installation installed;

    @BeforeAll
    static void install(@TempDir Path folder) throws IOException {
        node = new MemoryNode();
        installed = Installation.in(folder, node.address());
        installed.run("localedef -i de_DE -f ISO-8859-1 ./latin1 || true");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** A file keeps the script's bytes, whatever the locale of this JVM. */
    private static String run(String locale, String script) throws IOException {
        boolean isOwn = locale.equals("latin1");
        assumeTrue(
                !isOwn || Files.exists(installed.root().resolve("latin1/LC_CTYPE")),
                "needs localedef and the package locales");
        String variables = (isOwn ? "LOCPATH=$PWD " : "") + "LANG=" + locale;
        Files.writeString(installed.root().resolve("script"), script);
        installed.run(
                "env -u LC_ALL -u LC_CTYPE %s bash script >output 2>&1; true".formatted(variables));
        return Files.readString(installed.root().resolve("output"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "not_installed.UTF-8", "latin1"})
    void aNameMeansTheSameLock(String locale) throws Exception {
        try (RaftLockClient client = TestNodes.client(node.address()).build();
                LockGrant held = client.lock("订单/ä").acquire()) {
            assertThat(
                            run(
                                    locale,
                                    "raft-lock run 订单/ä -nq -- true; echo exit $?; raft-lock locks 订单"))
                    .contains("exit 75", "\"订单/ä\"", String.valueOf(held.token().value()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"C.UTF-8", "latin1"})
    void otherBytesAreRefusedInNamesAndPathsButReachTheCommand(String locale) throws IOException {
        String script =
                """
                cd "$(mktemp -d -p .)"
                raft-lock run $'\\xe4' -- true; echo run $?
                raft-lock locks $'\\xe4'; echo locks $?
                raft-lock inspect $'\\xe4' 2>&1 | grep -q 'not UTF-8'; echo path $?
                mkdir $'\\xe4'
                raft-lock certs --out ./ä >/dev/null && test -s ä/ca.pem; echo certs $?
                raft-lock run x --metadata $'\\xe4' -- sh -c 'test -d "$0" && echo "[$LC_ALL] $LANG"' $'\\xe4'
                """;
        assertThat(run(locale, script))
                .contains("not UTF-8", "run 2", "locks 2", "path 0", "certs 0", "[] " + locale);
    }
}
