package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.docs.Links;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;

/** Checks the unpacked archive without starting a cluster. */
class ArchiveIT {
    private static Unpacked archive;

    @BeforeAll
    static void unpack(@TempDir Path folder) {
        archive = Unpacked.in(folder);
    }

    @Test
    void theLibrariesAreThoseThatTheNodeWasBuiltWith() throws IOException {
        try (JarFile node = new JarFile(archive.run("realpath *.jar").strip())) {
            assertThat(archive.run("ls lib/*").lines())
                    .containsExactlyInAnyOrder(
                            node.getManifest()
                                    .getMainAttributes()
                                    .getValue("Class-Path")
                                    .split(" "));
        }
    }

    @Test
    void theJarsAreIdenticalToTheBuiltOnes() {
        Path built = Distribution.find().jar().getParent();
        assertThat(archive.run("ls *.jar lib/*.jar").lines())
                .isNotEmpty()
                .allSatisfy(
                        jar ->
                                assertThat(
                                                Files.mismatch(
                                                        archive.folder().resolve(jar),
                                                        built.resolve(jar)))
                                        .as(jar)
                                        .isEqualTo(-1));
    }

    /** A JVM would ignore an archive that does not fit, and the tests would only get slower. */
    @Test
    void theLauncherAcceptsTheClassDataOfTheTests(@TempDir Path folder) throws IOException {
        assertThat(
                        Unpacked.withLinkedJars(folder)
                                .run("RAFT_LOCK_JAVA_OPTS+=' -Xshare:on' bin/raft-lock --version"))
                .contains(System.getProperty("raftlock.version"));
    }

    @Test
    void linksAndReferencesResolveWithoutTheCheckout() throws IOException {
        Links links = Links.in(archive.folder());

        assertThat(links.files()).contains(links.root().resolve("docs/README.md"));
        assertThat(links.brokenLinks()).isEmpty();
        assertThat(links.brokenReferences()).isEmpty();
    }

    @Test
    void theNoticeNamesEveryLicenseFile() {
        String notice = archive.run("cat NOTICE");
        assertThat(archive.run("ls licenses").lines())
                .contains("rocksdbjni.txt")
                .allSatisfy(file -> assertThat(notice).contains(" " + file));
    }

    @Test
    void theBillOfMaterialsListsTheJarsAndTheBundledEngine() throws IOException {
        List<String> components = new ArrayList<>();
        for (JsonNode component :
                new ObjectMapper()
                        .readTree(archive.run("cat raft-lock.cdx.json"))
                        .get("components")) {
            components.add(
                    component.get("name").asText()
                            + "-"
                            + component.get("version").asText()
                            + ".jar");
        }
        assertThat(components).anyMatch(jar -> jar.startsWith("jraft-core-"));
        assertThat(components)
                .filteredOn(jar -> !jar.startsWith("jraft-core-"))
                .containsExactlyInAnyOrderElementsOf(
                        archive.run("ls *.jar | sed s/-server-/-cli-/ && ls lib").lines().toList());
    }

    @Test
    void theLauncherStartsThisVersion() {
        assertThat(archive.run("bin/raft-lock --version"))
                .contains(System.getProperty("raftlock.version"));
    }
}
