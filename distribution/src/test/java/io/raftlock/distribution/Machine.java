package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.host.Programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A machine that is thrown away after one script: see machine.sh. */
final class Machine {
    private static final List<String> NAMESPACES =
            List.of("unshare", "--mount", "--net", "--pid", "--mount-proc", "--kill-child");
    private static final String PREPARE =
            ". '%s'%n".formatted(Path.of("src/test/resources/machine.sh").toAbsolutePath());

    private Machine() {}

    /** Returns the output of a script, which runs as root in the folder and has to succeed. */
    static String run(Unpacked folder, String script) {
        Unpacked.assumeInstalled("unshare", "setpriv");
        assumeFalse(Files.exists(Path.of("/etc/raft-lock")), "raft-lock is installed here");
        Programs.Result trial =
                folder.attempt(
                        NAMESPACES,
                        PREPARE + "setpriv --reuid 65534 sh -c 'test -x \"$JAVA_HOME/bin/java\"'");
        assumeTrue(
                trial.exitCode() == 0,
                "needs root, overlays, and a Java for all users: " + trial.output());
        Programs.Result result = folder.attempt(NAMESPACES, PREPARE + "set -x\n" + script);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
