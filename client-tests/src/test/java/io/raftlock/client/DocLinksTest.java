package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Links between pages, and references to pages in messages and samples, lead to a heading. */
class DocLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Set<String> GENERATED = Set.of("target", "data", "node_modules");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK =
            Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern REFERENCE =
            Pattern.compile("\\b(docs/[a-z-]+\\.md)(?:#([a-z0-9-]+))?");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    @Test
    void linksInPagesResolve() throws IOException {
        List<String> broken = new ArrayList<>();
        List<Path> pages = files(".*\\.md");
        for (Path page : pages) {
            for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!exists(target, link.group(2))) {
                    broken.add(ROOT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(pages).contains(ROOT.resolve("README.md"));
        assertThat(broken).isEmpty();
    }

    @Test
    void referencesInSourcesAndSamplesResolve() throws IOException {
        List<String> broken = new ArrayList<>();
        List<Path> sources = files(".*\\.(java|ya?ml|xml|txt|js|html|sh)|scripts/[^.]+");
        for (Path source : sources) {
            for (MatchResult reference :
                    REFERENCE.matcher(Files.readString(source)).results().toList()) {
                if (!exists(ROOT.resolve(reference.group(1)), reference.group(2))) {
                    broken.add(ROOT.relativize(source) + ": " + reference.group());
                }
            }
        }
        assertThat(sources).contains(ROOT.resolve("config/node1.yaml"));
        assertThat(broken).isEmpty();
    }

    private static boolean exists(Path target, String anchor) throws IOException {
        return Files.exists(target)
                && (anchor == null
                        || HEADING.matcher(prose(target))
                                .results()
                                .anyMatch(heading -> anchorOf(heading.group(1)).equals(anchor)));
    }

    private static String anchorOf(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 _-]", "").replace(' ', '-');
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** Returns the files of the checkout whose relative paths match. */
    private static List<Path> files(String regex) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(
                ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes any) {
                        String name = String.valueOf(directory.getFileName());
                        boolean isSkipped = GENERATED.contains(name) || name.startsWith(".");
                        return isSkipped && !directory.equals(ROOT)
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes any) {
                        if (ROOT.relativize(file).toString().matches(regex)) {
                            found.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return found;
    }
}
