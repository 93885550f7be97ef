package io.raftlock.harness.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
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
import java.util.stream.Stream;

/**
 * Finds links and references that lead nowhere, in a checkout or an unpacked archive. A link is in
 * a page, and relative to it. A reference is the path of a page from the top folder, in any text
 * file.
 *
 * @param root the top folder
 * @param files the text files below it
 */
public record Links(Path root, List<Path> files) {
    private static final Set<String> GENERATED = Set.of("target", "data", "node_modules");
    private static final Set<String> HIDDEN_SOURCES = Set.of(".ci", ".github", ".mvn");
    private static final int SAMPLE_BYTES = 8192;
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK =
            Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern HTML_LINK =
            Pattern.compile("\\b(?:src|href)=\"(?![a-z]+:)([^\"#]*)(?:#([^\"]+))?\"");
    private static final Pattern REFERENCE =
            Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([a-z0-9-]+))?");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    public Links {
        files = List.copyOf(files);
    }

    /** Collects the text files below a folder, except those that builds and tools write. */
    public static Links in(Path folder) throws IOException {
        Path root = folder.toAbsolutePath().normalize();
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes any) {
                        return directory.equals(root) || hasSources(directory)
                                ? FileVisitResult.CONTINUE
                                : FileVisitResult.SKIP_SUBTREE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        if (attributes.isRegularFile() && isText(file)) {
                            files.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return new Links(root, files);
    }

    /** Returns each link to a missing file or heading, after the path of its page. */
    public List<String> brokenLinks() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : files.stream().filter(file -> file.toString().endsWith(".md")).toList()) {
            String text = prose(page);
            for (MatchResult link :
                    Stream.concat(LINK.matcher(text).results(), HTML_LINK.matcher(text).results())
                            .toList()) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!exists(target, link.group(2))) {
                    broken.add(root.relativize(page) + ": " + link.group());
                }
            }
        }
        return broken;
    }

    /** Returns each reference to a missing page or heading, after the path of its file. */
    public List<String> brokenReferences() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files) {
            for (MatchResult reference : REFERENCE.matcher(read(file)).results().toList()) {
                if (!exists(root.resolve(reference.group(1)), reference.group(2))) {
                    broken.add(root.relativize(file) + ": " + reference.group());
                }
            }
        }
        return broken;
    }

    private boolean exists(Path target, @Nullable String anchor) throws IOException {
        return target.normalize().startsWith(root)
                && Files.exists(target)
                && (anchor == null
                        || HEADING.matcher(prose(target))
                                .results()
                                .anyMatch(heading -> anchorOf(heading.group(1)).equals(anchor)));
    }

    private static String anchorOf(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9 _-]", "").replace(' ', '-');
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(read(page)).replaceAll("");
    }

    /** Unlike {@link Files#readString}, accepts text that is not UTF-8. */
    private static String read(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        return new String(bytes, UTF_8);
    }

    private static boolean hasSources(Path directory) {
        String name = String.valueOf(directory.getFileName());
        return name.startsWith(".") ? HIDDEN_SOURCES.contains(name) : !GENERATED.contains(name);
    }

    private static boolean isText(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(SAMPLE_BYTES), UTF_8).indexOf('\0') < 0;
        }
    }
}
