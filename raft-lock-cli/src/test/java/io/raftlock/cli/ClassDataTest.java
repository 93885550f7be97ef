package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.memory.MemoryNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/** The class-data archive that {@code scripts/raft-lock} has written, and when it uses one. */
class ClassDataTest {
    /** Each test has a cache of its own, which begins as a copy of the first. */
    private static final String FUNCTIONS =
            """
            set -e
            export RAFT_LOCK_CACHE_DIR=$(mktemp -d -p "$PWD")/cache
            source_of() {
                RAFT_LOCK_JAVA_OPTS=-Xlog:class+load:file=loaded raft-lock locks
                grep -F ' io.raftlock.cli.LocksCommand ' loaded | grep -o 'shared objects\\|\\.jar'
            }
            await_writer() { while compgen -G "$RAFT_LOCK_CACHE_DIR/*.busy" >/dev/null; do sleep 0.1; done; }
            """;

    private static final String WITH_COPY = FUNCTIONS + "cp -a first \"$RAFT_LOCK_CACHE_DIR\"\n";

    @TempDir private static Path folder;
    private static MemoryNode node;
    private static Installation installed;

    @BeforeAll
    static void writeTheArchiveOnceForSeveralCommands() throws IOException {
        node = new MemoryNode();
        installed = Installation.in(folder, node.address());
        // Without "nice", which would starve it on a busy machine.
        String script =
                """
                printf '#!/bin/sh\\necho started >>"%s/writers"; exec "$@"' "$PWD" >bin/nice; chmod +x bin/nice
                raft-lock locks & raft-lock locks & raft-lock locks; wait
                await_writer
                mv "$RAFT_LOCK_CACHE_DIR" first
                printf '#!/bin/sh\\nexit 1' >bin/nice
                cat writers
                """;
        assertThat(installed.run(FUNCTIONS + script).lines())
                .containsExactly("no locks", "no locks", "no locks", "started");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aCommandTakesItsClassesFromTheArchive() {
        assertThat(installed.run(WITH_COPY + "source_of")).isEqualTo("no locks\nshared objects");
    }

    @Test
    void theArchiveHasTheModelOfPicocliAlthoughItsClassFilesAreOld() {
        String script =
                "source_of; grep -F ' picocli.CommandLine$Model$CommandSpec ' loaded | grep -o 'shared objects'";
        assertThat(installed.run(WITH_COPY + script))
                .isEqualTo("no locks\nshared objects\nshared objects");
    }

    @Test
    void aDamagedArchiveOnlyMakesItSlower() {
        String damage =
                """
                chmod u+w "$RAFT_LOCK_CACHE_DIR"/*.jsa
                dd if=/dev/zero of="$(echo "$RAFT_LOCK_CACHE_DIR"/*.jsa)" bs=1M seek=1 count=8 conv=notrunc status=none
                source_of
                """;
        assertThat(installed.run(WITH_COPY + damage)).isEqualTo("no locks\n.jar");
    }

    @Test
    void noArchiveIsTakenFromWhereOthersMayWrite() {
        String script =
                """
                ln -s "$RAFT_LOCK_CACHE_DIR" link; RAFT_LOCK_CACHE_DIR=$PWD/link source_of
                chmod g+w "$RAFT_LOCK_CACHE_DIR"; source_of
                chmod g-w "$RAFT_LOCK_CACHE_DIR"; chmod o+w "$RAFT_LOCK_CACHE_DIR/.."; source_of
                """;
        assertThat(installed.run(WITH_COPY + script))
                .isEqualTo("no locks\n.jar\n".repeat(3).strip());
    }

    @Test
    void anUpgradeAsksForANewArchive() {
        String script =
                """
                touch lib/new.jar
                source_of; rm lib/new.jar
                compgen -G "$RAFT_LOCK_CACHE_DIR/*.busy" | wc -l
                """;
        assertThat(installed.run(WITH_COPY + script)).isEqualTo("no locks\n.jar\n1");
    }

    @Test
    void whatAnInterruptedWriterLeftBehindDoesNotPileUp() {
        String script =
                """
                archive=$(echo "$RAFT_LOCK_CACHE_DIR"/*.jsa)
                rm -f "$archive"; mkdir "$archive.a1B2c3"
                raft-lock locks
                ls "$RAFT_LOCK_CACHE_DIR" | grep -o '[^.]*$'
                """;
        assertThat(installed.run(WITH_COPY + script)).isEqualTo("no locks\nbusy");
    }

    @Test
    void theArchiveOfAnImageNeedsNoCache() {
        String script =
                "trap 'rm commands.jsa' EXIT; cp first/*.jsa commands.jsa; RAFT_LOCK_CACHE_DIR=none source_of";
        assertThat(installed.run(FUNCTIONS + script)).isEqualTo("no locks\nshared objects");
    }

    @Test
    void aNodeWritesAnArchiveForItsNextStartAndReplacesATruncatedOne() {
        // Without a configuration, the node exits once it has loaded its first classes.
        String script =
                """
                mkdir plain; printf '#!/bin/sh\\nexec "$@"' >plain/nice; chmod +x plain/nice
                start() {
                    PATH=$PWD/plain:$PATH RAFT_LOCK_JAVA_OPTS=-Xlog:class+load:file=loaded raft-lock server 2>/dev/null || echo $?
                    grep -F ' io.raftlock.cli.ServerCommand ' loaded | grep -o 'shared objects\\|\\.jar'
                }
                start; await_writer; start
                chmod u+w "$RAFT_LOCK_CACHE_DIR"/node-*.jsa
                truncate -s 9M "$RAFT_LOCK_CACHE_DIR"/node-*.jsa
                rm plain/nice; start
                compgen -G "$RAFT_LOCK_CACHE_DIR/*.busy" | wc -l
                """;
        assertThat(installed.run(FUNCTIONS + script))
                .isEqualTo("2\n.jar\n2\nshared objects\n2\n.jar\n1");
    }

    @Test
    void aNodeInAContainerWritesNoArchiveUnlessItIsGivenADirectory() {
        String script =
                """
                unset RAFT_LOCK_CACHE_DIR; mkdir pod
                TMPDIR=$PWD/pod KUBERNETES_SERVICE_HOST=127.0.0.1 raft-lock server 2>/dev/null || echo $?
                ls pod
                """;
        assertThat(installed.run(script)).isEqualTo("2");
    }
}
