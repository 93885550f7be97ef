package io.raftlock.maven.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.LeastRightsCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.ServerProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Real builds, by Maven 3 and 4, that share one local repository. Their user may only acquire
 * {@code maven/}.
 */
class MavenBuildsIT {
    private static final Duration BOUND = Duration.ofMinutes(5);
    private static final Path FOLDER = Path.of("target", "builds").toAbsolutePath();
    private static final Path REPOSITORY = FOLDER.resolve("repository");

    private static final String POM =
            """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>demo</groupId>
              <artifactId>shared</artifactId>
              <version>%s</version>
              <packaging>pom</packaging>
              <build>
                <plugins>
                  <plugin>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.1.3</version>
                  </plugin>
                </plugins>
              </build>
            </project>
            """;

    /** Takes from this machine's repository what it has, and the rest from Maven Central. */
    private static final String SETTINGS =
            """
            <settings>
              <profiles>
                <profile>
                  <id>files</id>
                  <pluginRepositories>
                    <pluginRepository>
                      <id>files</id>
                      <url>%s</url>
                      <releases><checksumPolicy>ignore</checksumPolicy></releases>
                    </pluginRepository>
                  </pluginRepositories>
                </profile>
              </profiles>
              <activeProfiles><activeProfile>files</activeProfile></activeProfiles>
            </settings>
            """;

    private static LeastRightsCluster cluster;

    @BeforeAll
    static void startNode() throws IOException {
        Folders.delete(FOLDER);
        Files.createDirectories(FOLDER);
        Path files = Path.of(System.getProperty("local.repository"));
        Files.writeString(
                FOLDER.resolve("settings.xml"), SETTINGS.formatted(files.toUri().toString()));
        cluster = new LeastRightsCluster(Path.of("target", "builds-cluster"), "maven/");
        cluster.start();
    }

    @AfterEach
    void nothingWasDenied() {
        assertThat(cluster.denials()).isEmpty();
    }

    @AfterAll
    static void stopNode() {
        cluster.close();
    }

    @Test
    void buildsInstallVersionsOfOneArtifactAtTheSameTime() throws IOException {
        try (ServerProcess one = build("maven-3", "1");
                ServerProcess two = build("maven-4", "2")) {
            one.start();
            two.start();
            assertThat(one.awaitExit(BOUND)).as(one::log).isZero();
            assertThat(two.awaitExit(BOUND)).as(two::log).isZero();
        }
        assertThat(REPOSITORY.resolve("demo/shared/maven-metadata-local.xml"))
                .content()
                .contains("<version>1</version>", "<version>2</version>");
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"maven-3", "maven-4"})
    void aBuildWaitsForWhoeverWritesTheSameArtifact(String maven) throws IOException {
        String lock = "maven/artifact:demo:shared:" + maven;
        try (RaftLockClient client = cluster.newClient();
                ServerProcess build = build(maven, maven)) {
            LockGrant writer = client.readWriteLock(lock).writeLock().acquire();
            build.start();
            Await.until(
                    "the build waits",
                    BOUND,
                    () -> !build.isRunning() || client.describe(lock).orElseThrow().waiters() > 0);
            assertThat(build.isRunning()).as(build::log).isTrue();
            writer.release();
            assertThat(build.awaitExit(BOUND)).as(build::log).isZero();
        }
    }

    @Test
    void aMisspelledEndpointsPropertyIsReported() throws IOException {
        try (ServerProcess build = build("maven-3", "misspelled", "raft-lock.endpoint")) {
            build.start();
            assertThat(build.awaitExit(BOUND)).as(build::log).isZero();
            assertThat(build.log())
                    .containsPattern(
                            "raft-lock.endpoints is not set; check the spelling of .*raft-lock.endpoint,");
        }
    }

    private static ServerProcess build(String maven, String version) throws IOException {
        return build(maven, version, "raft-lock.endpoints");
    }

    /** Lays out a project that the build installs. */
    private static ServerProcess build(String maven, String version, String endpointsProperty)
            throws IOException {
        Path project = Files.createDirectories(FOLDER.resolve("project-" + version));
        Files.writeString(project.resolve("pom.xml"), POM.formatted(version));
        ServerProcess build =
                new ServerProcess(
                        "the build by " + maven,
                        List.of(
                                home(maven).resolve("bin/mvn").toString(),
                                "--batch-mode",
                                "--settings=" + FOLDER.resolve("settings.xml"),
                                "-Dmaven.repo.local=" + REPOSITORY,
                                "-Dmaven.ext.class.path=" + extension(),
                                "-D" + endpointsProperty + "=" + cluster.endpoints(),
                                "-Draft-lock.tls.authority=" + cluster.authority(),
                                "-Draft-lock.credentials.user=" + LeastRightsCluster.USER,
                                "-Draft-lock.credentials.secret-file=" + cluster.secretFile(),
                                "install"),
                        project.resolve("build.log"));
        // A build this short ends before the optimizing compiler pays off.
        build.environment().put("MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        return build;
    }

    private static Path home(String maven) throws IOException {
        Path unpacked = Path.of("target", maven).toAbsolutePath();
        try (DirectoryStream<Path> homes = Files.newDirectoryStream(unpacked, "apache-maven-*")) {
            return homes.iterator().next();
        }
    }

    /** Returns the jars that {@code .mvn/extensions.xml} would load. */
    private static String extension() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(
                        jar ->
                                Path.of(jar)
                                        .getFileName()
                                        .toString()
                                        .matches("(raft-lock-(maven-resolver|client)|netty-).*jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
