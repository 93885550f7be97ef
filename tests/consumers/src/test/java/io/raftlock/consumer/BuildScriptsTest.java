package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What the scripts build, which build they run, and how they report tests, mostly with a fake
 * Maven.
 */
class BuildScriptsTest {
    private static final String FUNCTIONS =
            """
            set -euo pipefail
            cd "$FOLDER"
            PATH=$PWD/bin:$PATH
            built() { mkdir -p raft-lock-cli/$1/lib; touch -d "$2" raft-lock-cli/$1/raft-lock-server-1.jar; }
            chosen() (. scripts/lib.sh; "$@" >/dev/null; echo "${server_target##*/}")
            maven_does() { printf '#!/bin/bash\\n%s\\n' "$1" >bin/mvn; chmod +x bin/mvn; }
            """;

    @TempDir private Path folder;

    @BeforeEach
    void createCheckout() {
        run(
                """
                cp -r "$CHECKOUT/scripts" .
                mkdir -p bin {raft-lock-cli,raft-lock-client,raft-lock-server,raft-lock-engine-queues}/src/main
                touch -d 2020-01-01 {.,raft-lock-cli,raft-lock-client,raft-lock-server,raft-lock-engine-queues}/pom.xml */src/main
                """);
    }

    @Test
    void theNewestBuildRunsEvenIfOnlyOneOfItsLibrariesIsNewer() {
        assertThat(run("built target/quick 2021-01-01; chosen :")).isEqualTo("quick");
        assertThat(run("built target 2021-01-02; chosen :")).isEqualTo("target");
        assertThat(run("touch raft-lock-cli/target/quick/lib/raft-lock-client-1.jar; chosen :"))
                .isEqualTo("quick");
    }

    @Test
    void aChangeIsBuiltOnceWithoutChecksAndThatBuildRuns() {
        run("built target/quick 2021-01-01; built target 2021-01-02; maven_does 'echo $* >>calls'");
        assertThat(run("chosen build_if_needed")).isEqualTo("target");
        assertThat(folder.resolve("calls")).doesNotExist();

        run("touch -d 2021-01-03 raft-lock-client/src/main");
        assertThat(run("chosen build_if_needed; chosen build_if_needed")).isEqualTo("quick\nquick");
        assertThat(run("cat calls")).hasLineCount(1).contains("-Dquick");
    }

    @Test
    void aFailedBuildDoesNotCountAsCurrent() {
        run("built target/quick 2019-01-01; maven_does 'exit 1'");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(run("! chosen build_if_needed")).contains("the build failed");
        }
    }

    @Test
    void theJarOfAnInterruptedBuildIsBuiltAgain() {
        run("built target/quick 2019-01-01");
        run("maven_does 'touch raft-lock-cli/target/quick/*.jar; exit 130'");
        run("! chosen build_if_needed");

        run("maven_does 'echo $* >>calls'; chosen build_if_needed; chosen build_if_needed");

        assertThat(run("cat calls")).hasLineCount(1).contains("-Dmaven.jar.forceCreation");
    }

    @Test
    void aFailedTestFailsTheRunAlthoughMavenContinuesAndTheSlowestClassesAreListed() {
        String output =
                run(
                        """
                mkdir -p target/surefire-reports
                for n in {1..25}; do
                    echo "<testsuite name=\\"io.raftlock.T$n\\" time=\\"$n.0\\">"
                    echo "  <testcase name=\\"works\\" classname=\\"io.raftlock.T$n\\">"
                done >report
                echo '    <failure message="no" type="AssertionError"/>' >>report
                maven_does 'echo $*; cp report target/surefire-reports/TEST-all.xml'
                scripts/test -q || echo "exit code $?"
                """);
        assertThat(output)
                .contains("-Dmaven.test.failure.ignore", "Failed: T25.works", "24 passed, 1 failed")
                .endsWith("exit code 1");
        assertThat(output.lines().filter(line -> line.contains(" s  T")).map(String::strip))
                .hasSize(20)
                .startsWith("25.0 s  T25")
                .endsWith("6.0 s  T6");
    }

    private String run(String script) {
        Programs.Result result =
                Programs.run(
                        Duration.ofMinutes(2),
                        List.of("bash", "-c", FUNCTIONS + script),
                        "",
                        Map.of(
                                "FOLDER",
                                folder.toString(),
                                "CHECKOUT",
                                Checkout.ROOT.toString(),
                                "JAVA_HOME",
                                System.getProperty("java.home")));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().strip();
    }

    @Test
    @Tag("slow")
    @Tag("long")
    void aJarThatIsBuiltAgainStillBundlesTheEngine() {
        String script =
                """
                cp "$CHECKOUT/pom.xml" .
                cp -r "$CHECKOUT"/{.mvn,licenses} .
                cp -r "$CHECKOUT"/raft-lock-engine-queues/{pom.xml,src} raft-lock-engine-queues
                for option in -Dquick -Dmaven.jar.forceCreation; do
                    mvn -B -q -f raft-lock-engine-queues -Dquick -Dmaven.test.skip $option package
                done
                "$JAVA_HOME/bin/jar" tf raft-lock-engine-queues/target/quick/raft-lock-*.jar
                """;
        assertThat(run(script)).contains("com/alipay/sofa/jraft/Node.class");
    }

    @Test
    @Tag("slow")
    void aBundledLibraryWithoutALicenseTextFailsTheBuild() {
        String script =
                """
                cp -r "$CHECKOUT"/{pom.xml,.mvn,licenses} .
                cp -r "$CHECKOUT"/raft-lock-engine-queues/{pom.xml,src} raft-lock-engine-queues
                rm licenses/jraft-core.txt
                mvn -B -q -f raft-lock-engine-queues -Dquick package || echo "exit code $?"
                """;
        assertThat(run(script)).contains("No licence text for jraft-core-", "exit code 1");
    }
}
