package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The examples of the manual, in projects that have only the published jars and poms. */
class ConsumersIT {
    private static final Path FOLDER = Path.of("target", "consumers").toAbsolutePath();
    private static final String SECRET_VARIABLE = "RAFT_LOCK_ADMIN_SECRET";
    private static final String SECRET = "secret-of-this-test";

    private static Release release;
    private static Projects projects;
    private static ServerProcess node;
    private static RaftLockClient client;

    private final List<ServerProcess> programs = new ArrayList<>();

    /** The node that the examples use is the consumer of the server and of its queues. */
    @BeforeAll
    static void resolveProjectsAndStartNode() throws IOException {
        release = Release.stage(Files.createDirectories(FOLDER));
        projects = Projects.resolve(FOLDER.resolve("projects"), release);
        node =
                new ServerProcess(
                        "the node",
                        projects.java(
                                "server",
                                List.of(Distribution.find().jar()),
                                "io.raftlock.cli.Main",
                                "server",
                                "--config",
                                "node.yaml"),
                        projects.folder("server").resolve("node.log"));
        node.start();
        client =
                RaftLockClient.builder().endpoints(projects.address("lock-1.example:7401")).build();
        Future<LockGrant> probe = client.lock("probe").acquireAsync();
        Await.until(
                "the node grants a lock", Projects.LONG, () -> probe.isDone() || !node.isRunning());
        assertThat(node.isRunning()).as(node::log).isTrue();
    }

    @AfterEach
    void stopPrograms() {
        programs.forEach(ServerProcess::close);
    }

    @AfterAll
    static void stopNode() {
        try (ServerProcess stoppedLast = node;
                RaftLockClient closedFirst = client) {
            // Either is null if the setup has failed.
        }
    }

    @ParameterizedTest
    @CsvSource({
        "bom, worked under the lock",
        "client, stored with a token",
        "redisson, locked without Redis: true",
        "shedlock, the job holds its lock: true",
        "spring-boot, paid: 15",
        "spring-integration, elected",
        "spring-integration-6, elected",
        "test, tests passed: 1"
    })
    void theFirstExampleOfAPageRuns(String project, String output) throws IOException {
        projects.compile(project);
        ServerProcess program = program(project, projects.jars(project), "run");
        program.environment().putAll(endpoints());
        program.start();
        Projects.awaitOutput(program, output);
        assertThat(program.awaitExit(Projects.LONG)).as(program::log).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "client, 4.1.",
        "client/netty-bom, 4.2.",
        "client/oldest-netty, 4.1.56.",
        "libraries, 4.1.",
        "libraries/netty-bom, 4.2.",
        "server, 4.1."
    })
    void allNettyModulesHaveOneVersion(String project, String version) {
        assertThat(projects.jars(project))
                .map(jar -> jar.getFileName().toString())
                .filteredOn(name -> name.startsWith("netty-"))
                .isNotEmpty()
                .allMatch(name -> name.contains(version));
    }

    private static Map<String, String> endpoints() {
        return Map.of("RAFT_LOCK_ENDPOINTS", projects.address("lock-1.example:7401"));
    }

    @Test
    @Tag("long")
    void aQuarkusApplicationRunsAGuardedTransactionAndWaitsForItsHolders() {
        Path folder = projects.folder("quarkus");
        release.build(folder, "package", "quarkus:build");

        List<String> command =
                List.of(
                        Programs.ofJdk("java"),
                        "-jar",
                        folder.resolve("target/quarkus-app/quarkus-run.jar").toString());
        Programs.Result result = Programs.run(Projects.LONG, command, "", endpoints());

        assertThat(result.output()).contains("read 115 during the shutdown, holding: true");
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(client.describe("quarkus/holder")).isEmpty();
    }

    @Test
    void aPublishedJarComesWithItsSources() throws IOException {
        Path jar =
                SourceTree.file("raft-lock-client/target")
                        .resolve("raft-lock-client-" + Release.VERSION + "-sources.jar");
        try (ZipFile sources = new ZipFile(jar.toFile())) {
            assertThat(sources.getEntry("io/raftlock/client/DistributedLock.java")).isNotNull();
        }
    }

    @Test
    void theClientLinksWithTheOldestNettyThatTheManualNames() throws IOException {
        assertThat(Checkout.read(SourceTree.file("docs/develop/packaging.md")))
                .contains("Netty 4.1.56");
        List<Path> jars = new ArrayList<>(projects.jars("client/oldest-netty"));
        // The client's optional dependencies, without which some of its classes cannot be
        // inspected.
        projects.jars("server").stream()
                .filter(jar -> jar.getFileName().toString().startsWith("micrometer-"))
                .forEach(jars::add);
        assertThat(MemberReferences.missingFrom(jars, release.file("raft-lock-client", "jar")))
                .noneMatch(member -> member.contains("netty"));
    }

    @Test
    void tlsVerifiesHostNamesOnTheOldestAndTheNewestNetty() throws IOException {
        Path folder = projects.folder("tls");
        runInShell(
                "raft-lock certs --out '%s' n1=127.0.0.1,right.example"
                        .formatted(folder.resolve("certs")));
        ServerProcess secureNode =
                new ServerProcess(
                        "the node with TLS",
                        projects.java(
                                "server",
                                List.of(Distribution.find().jar()),
                                "io.raftlock.cli.Main",
                                "server",
                                "--config",
                                "node.yaml"),
                        folder.resolve("node.log"));
        programs.add(secureNode);
        secureNode.start();
        for (String project : List.of("client/oldest-netty", "client/netty-bom")) {
            List<String> command =
                    projects.java(
                            "tls",
                            projects.jars(project),
                            folder.resolve("Main.java").toString(),
                            folder.resolve("certs/ca.pem").toString());
            assertThat(Programs.run(Projects.LONG, command, "", Map.of()).output())
                    .as(project)
                    .contains("its address: locked", "its name: locked", "not for wrong.example")
                    .doesNotContain("another name: locked");
        }
    }

    @Test
    void theServerLinksWithTheLibrariesThatSpringBootManages() throws IOException {
        assertThat(
                        MemberReferences.missingFrom(
                                projects.jars("libraries/spring-boot-bom"),
                                release.file("raft-lock-server", "jar")))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"libraries, 4.1.", "libraries/netty-bom, 4.2.", "libraries/spring-boot-bom, 4.1."})
    void aNodeWorksWithTheLibrariesOfTheApplication(String project, String netty)
            throws IOException {
        projects.compile("libraries");
        ServerProcess program =
                program("libraries", projects.jars(project), project.replace('/', '-'));
        program.start();
        Projects.awaitOutput(program, "listed and counted: true");
        assertThat(program.awaitExit(Projects.LONG)).as(program::log).isZero();
        assertThat(program.log()).contains("netty: " + netty).doesNotContain("Vulnerable protobuf");
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "client/netty-bom", "client/oldest-netty"})
    void aModuleThatRequiresTheClientRunsAndSeesNoInternals(String project) throws IOException {
        Programs.Result result =
                Programs.run(Projects.LONG, projects.compileAsModule(project), "", Map.of());
        assertThat(result.output()).contains("stored with a token");
        assertThat(result.exitCode()).as(result.output()).isZero();
        ModuleDescriptor client =
                ModuleFinder.of(release.file("raft-lock-client", "jar"))
                        .find("io.raftlock.client")
                        .orElseThrow()
                        .descriptor();
        assertThat(client.exports())
                .filteredOn(export -> !export.isQualified())
                .extracting(ModuleDescriptor.Exports::source)
                .containsExactlyInAnyOrder(
                        "io.raftlock.client", "io.raftlock.client.guard", "io.raftlock.protocol");
    }

    /**
     * As Surefire arranges a modular project: the node in the test jar sees only the client's
     * exports.
     */
    @Test
    void theTestJarRunsBesideAClientOnTheModulePath() {
        projects.compile("test");
        String modules =
                projects.jars("test").stream()
                        .filter(
                                jar ->
                                        jar.getFileName()
                                                .toString()
                                                .matches("(raft-lock-client|netty|slf4j-api)-.*"))
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
        List<String> command =
                projects.java(
                        "test",
                        projects.jars("test"),
                        "-p",
                        modules,
                        "--add-modules=io.raftlock.client",
                        "Main");
        assertThat(Programs.run(Projects.LONG, command, "", Map.of()).output())
                .contains("tests passed: 1");
    }

    @Test
    void aBuildWithTheMavenExtensionWaitsForItsLock() {
        String lock = "maven/artifact:com.example:maven-resolver:1";
        try (ServerProcess build =
                release.maven(
                        projects.folder("maven-resolver"),
                        "org.apache.maven.plugins:maven-install-plugin:3.1.3:install")) {
            try (LockGrant writer = client.readWriteLock(lock).writeLock().acquire()) {
                build.start();
                Await.until(
                        "the build waits",
                        Release.BUILD_BOUND,
                        () ->
                                !build.isRunning()
                                        || client.describe(lock).orElseThrow().waiters() > 0);
                assertThat(build.isRunning()).as(build::log).isTrue();
            }
            assertThat(build.awaitExit(Release.BUILD_BOUND)).as(build::log).isZero();
        }
    }

    @Test
    void embeddedNodesFormAClusterAndOneThatLostItsDataIsReplaced() throws IOException {
        formAClusterAndReplaceANode("embedded");
    }

    @Test
    @Tag("long")
    void soDoTheNodesOfASpringApplication() throws IOException {
        formAClusterAndReplaceANode("embedded-spring-boot");
    }

    private void formAClusterAndReplaceANode(String project) throws IOException {
        projects.compile(project);
        runInShell(projects.fillIn("{{docs/develop/embedded.md#Create the certificates sh}}"));
        for (String id : List.of("n1", "n2", "n3")) {
            ServerProcess instance = program(project, projects.jars(project), id);
            instance.environment()
                    .putAll(
                            Map.of(
                                    "NODE_ID",
                                    id,
                                    SECRET_VARIABLE,
                                    SECRET,
                                    "FIRST_DEPLOYMENT",
                                    "true"));
            instance.start();
        }
        runInShell(projects.fillIn("{{docs/develop/embedded.md#The first deployment sh}}"));
        Files.createFile(projects.folder(project).resolve("has-users"));
        programs.forEach(instance -> Projects.awaitOutput(instance, "worked under the lock"));
        String replace =
                projects.fillIn(
                        "{{docs/develop/embedded.md#Replace a node that has lost its data sh}}");
        String check = projects.fillIn("{{docs/develop/embedded.md#Check the new node sh}}");
        ServerProcess n2 = programs.get(1);
        // The other instances may have got their lock before n2 had joined.
        runInShell(check);

        n2.kill();
        Folders.delete(n2.logFile().resolveSibling("data"));
        n2.start();
        Projects.awaitOutput(n2, "raft-lock members replace n2");

        n2.kill();
        Path tls = projects.folder("billing-tls");
        try (RaftLockClient other =
                RaftLockClient.builder()
                        .endpoints(projects.address("app-1.example:7401"))
                        .tls(
                                TlsOptions.defaults()
                                        .authority(tls.resolve("ca.pem"))
                                        .certificate(
                                                tls.resolve("billing.pem"),
                                                tls.resolve("billing.key")))
                        .build()) {
            assertThat(other.lock("meanwhile").tryAcquire(Projects.LONG)).isPresent();
        }
        runInShell(replace);
        n2.start();
        runInShell(check);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeAndTheRealDisruptorWorkInEitherOrderOfTheClassPath(boolean isReversed)
            throws IOException {
        List<Path> jars = new ArrayList<>(projects.jars("server"));
        if (isReversed) {
            Collections.reverse(jars);
        }
        projects.compile("server");
        ServerProcess program = program("server", jars, "reversed-" + isReversed);
        program.start();
        Projects.awaitOutput(program, "handled the token: true");
    }

    @ParameterizedTest
    @CsvSource({
        "raft-lock-embedded, jraft-core",
        "raft-lock-embedded, netty",
        "raft-lock-embedded, rocksdbjni",
        "raft-lock-engine-queues, jraft-core"
    })
    void aJarThatBundlesALibraryCarriesItsLicense(String artifact, String library)
            throws IOException {
        try (ZipFile jar = new ZipFile(release.file(artifact, "jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .contains(
                            "META-INF/LICENSE",
                            "META-INF/NOTICE",
                            "META-INF/licenses/" + library + ".txt");
        }
    }

    @Test
    void noJarHasClassesInThePackageOfTheDisruptor() throws IOException {
        for (String artifact : Release.publishedModules().keySet()) {
            if (!artifact.equals("raft-lock-bom")) {
                try (ZipFile jar = new ZipFile(release.file(artifact, "jar").toFile())) {
                    assertThat(jar.stream().map(ZipEntry::getName))
                            .as(artifact)
                            .noneMatch(name -> name.contains("com/lmax/"));
                }
            }
        }
    }

    /** Runs commands in a shell in which {@code raft-lock} is the built program. */
    private static void runInShell(String commands) {
        String java =
                Distribution.find().program(Programs.SMALL_JVM).stream()
                        .map(word -> "'" + word.replace("'", "'\\''") + "'")
                        .collect(Collectors.joining(" "));
        String script = "raft-lock() { %s \"$@\"; }\n%s".formatted(java, commands);
        Programs.Result result =
                Programs.run(
                        Projects.LONG,
                        List.of("bash", "-ec", script),
                        "",
                        Map.of(SECRET_VARIABLE, SECRET));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Test
    void theJarsContainEveryClassThatTheyReferTo() throws IOException {
        assertThat(ClassReferences.missingFrom(projects.jars("server"))).isEmpty();
        for (String artifact : Release.publishedModules().keySet()) {
            if (!artifact.equals("raft-lock-bom") && !artifact.equals("raft-lock-server")) {
                List<Path> jars =
                        Stream.of(
                                        artifact,
                                        "raft-lock-client",
                                        "raft-lock-embedded",
                                        "raft-lock-redisson")
                                .map(each -> release.file(each, "jar"))
                                .toList();
                assertThat(ClassReferences.missingFrom(jars)).as(artifact).isEmpty();
            }
        }
    }

    @Test
    void aClassThatIsLeftOutOfAJarIsNoticed() throws IOException {
        String leftOut = "io/raftlock/server/lock/LockStateMachine";
        Path whole = release.file("raft-lock-test", "jar");
        Path broken = Files.copy(whole, projects.folder("test").resolve("broken.jar"));
        try (FileSystem zip = FileSystems.newFileSystem(broken)) {
            Files.delete(zip.getPath(leftOut + ".class"));
        }
        List<Path> jars =
                projects.jars("test").stream()
                        .map(jar -> jar.equals(whole) ? broken : jar)
                        .toList();
        assertThat(ClassReferences.missingFrom(jars)).containsExactly(leftOut);

        projects.compile("test");
        ServerProcess program = program("test", jars, "broken");
        program.start();
        assertThatThrownBy(() -> Projects.awaitOutput(program, "tests passed: 1"))
                .isInstanceOf(AssertionError.class);
        Await.until("the class is named", Projects.LONG, () -> program.log().contains(leftOut));
    }

    @Test
    void theBomNamesEveryPublishedArtifact() {
        assertThat(Checkout.elements(release.file("raft-lock-bom", "pom"), "artifactId"))
                .containsExactlyInAnyOrderElementsOf(Release.publishedModules().keySet());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/develop/client.md",
                "docs/develop/client.md#Using the BOM",
                "docs/develop/embedded.md",
                "docs/integrations/shedlock.md",
                "docs/integrations/spring-boot.md",
                "docs/integrations/spring-integration.md",
                "docs/develop/testing.md"
            })
    void theGradleSnippetNamesTheSameArtifactAsTheMavenOne(String page) {
        List<String> coordinates =
                Checkout.matches(
                        "<(?:groupId|artifactId|version)>([^<]*)<",
                        Checkout.codeBlock(page, "xml"));
        assertThat(Checkout.codeBlock(page, "kotlin"))
                .contains('"' + String.join(":", coordinates) + '"');
    }

    @Test
    void theReadmeHasTheSameDependencyAsTheClientPage() {
        assertThat(Checkout.codeBlock("README.md", "xml"))
                .isEqualTo(Checkout.codeBlock("docs/develop/client.md", "xml"));
    }

    /** Returns a program that will run in a folder of its own, and be stopped after the test. */
    private ServerProcess program(String project, List<Path> jars, String name) throws IOException {
        Path folder = Files.createDirectory(projects.folder(project).resolve(name));
        ServerProcess program =
                new ServerProcess(
                        project,
                        projects.java(project, jars, "Main"),
                        folder.resolve("output.log"));
        programs.add(program);
        return program;
    }
}
