package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.docs.Links;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Links between pages, and references to pages in messages and samples, lead to a heading. */
class DocLinksTest {
    /** Apart from the names of the planted pages, which would be broken references in this file. */
    private static final String FOLDER = "docs/guides/";

    @TempDir private Path tree;

    @Test
    void linksInPagesResolve() throws IOException {
        Links links = Links.in(SourceTree.root());

        assertThat(links.files()).contains(SourceTree.file("README.md"));
        assertThat(links.brokenLinks()).isEmpty();
    }

    @Test
    void referencesInSourcesAndSamplesResolve() throws IOException {
        Links links = Links.in(SourceTree.root());

        assertThat(links.files())
                .contains(
                        SourceTree.file("config/node1.yaml"),
                        SourceTree.file("distribution/systemd/raft-lock.service"));
        assertThat(links.brokenReferences()).isEmpty();
    }

    @Test
    void plantedBrokenLinksAreFound() throws IOException {
        write("README.md", "# Top");
        write(
                FOLDER + "page.md",
                """
                # A heading
                Good: [a](../../README.md#top), [b](#a-heading), [c](https://example.com/gone.md)
                Broken: [d](gone.md), [e](page.md#gone), [f](../../..), <img src="gone.png">
                """);

        assertThat(Links.in(tree).brokenLinks())
                .containsExactly(
                        FOLDER + "page.md: ](gone.md)",
                        FOLDER + "page.md: ](page.md#gone)",
                        FOLDER + "page.md: ](../../..)",
                        FOLDER + "page.md: src=\"gone.png\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Main.java", "a.service", "_a.tpl", "a.md", "bin/run", ".mvn/a.txt"})
    void plantedBrokenReferencesAreFound(String file) throws IOException {
        write(FOLDER + "page.md", "# A heading");
        write(file, "See @page.md#a-heading, @gone.md and @page.md#gone.".replace("@", FOLDER));

        assertThat(Links.in(tree).brokenReferences())
                .containsExactly(
                        file + ": " + FOLDER + "gone.md", file + ": " + FOLDER + "page.md#gone");
    }

    private void write(String path, String text) throws IOException {
        Path file = tree.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
