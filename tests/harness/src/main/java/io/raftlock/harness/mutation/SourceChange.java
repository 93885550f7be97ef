package io.raftlock.harness.mutation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * A change to one source file, compiled to take the place of what the build made of it. So a
 * sabotage needs no switch in the product.
 *
 * @param file from the package of the server on, or from "client/" or "connection/" on; without its
 *     ending
 * @param replacements pairs of a text and its replacement. Each text must occur exactly once,
 *     ignoring whitespace
 */
public record SourceChange(String file, List<String> replacements) {
    /** Seen from the sources of the server. */
    private static final String CLIENT_FOLDER =
            "../../../../raft-lock-client/src/main/java/io/raftlock/";

    public SourceChange {
        replacements = List.copyOf(replacements);
    }

    public SourceChange(String file, String... replacements) {
        this(file, List.of(replacements));
    }

    /**
     * Compiles the changed file, with this program's class path.
     *
     * @param sources folder of the server's sources
     * @return the classes by their names
     * @throws IllegalStateException if the file has changed, so that the change does not fit it or
     *     does not compile
     */
    public Map<String, byte[]> compiled(Path sources) throws IOException {
        Source source = new Source(path(sources).toUri(), patched(sources));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        Map<String, ByteArrayOutputStream> classes = new HashMap<>();
        StringWriter messages = new StringWriter();
        try (JavaFileManager files =
                new InMemory(compiler.getStandardFileManager(null, null, null), classes)) {
            boolean isGood =
                    compiler.getTask(
                                    messages,
                                    files,
                                    null,
                                    List.of("-proc:none", "-nowarn"),
                                    null,
                                    List.of(source))
                            .call();
            if (!isGood) {
                throw new IllegalStateException(messages.toString());
            }
        }
        return classes.entrySet().stream()
                .collect(
                        Collectors.toMap(Map.Entry::getKey, each -> each.getValue().toByteArray()));
    }

    /**
     * Returns the text of the changed file.
     *
     * @param sources folder of the server's sources
     * @throws IllegalStateException if a text to replace does not occur exactly once
     */
    public String patched(Path sources) throws IOException {
        return applyTo(Files.readString(path(sources)));
    }

    private Path path(Path sources) {
        String folder =
                file.matches("(client|connection)/.*") ? CLIENT_FOLDER : "io/raftlock/server/";
        return sources.resolve(folder + file + ".java");
    }

    String applyTo(String source) {
        String changed = source;
        for (int at = 0; at < replacements.size(); at += 2) {
            Matcher matcher = ignoringWhitespace(replacements.get(at)).matcher(changed);
            long matches = matcher.results().count();
            if (matches != 1) {
                throw new IllegalStateException(
                        "\"%s\" occurs %d times in %s.java: update the planted bug so that it matches once"
                                .formatted(replacements.get(at), matches, file));
            }
            changed = matcher.replaceFirst(Matcher.quoteReplacement(replacements.get(at + 1)));
        }
        return changed;
    }

    private static Pattern ignoringWhitespace(String text) {
        return Pattern.compile(
                text.codePoints()
                        .filter(each -> !Character.isWhitespace(each))
                        .mapToObj(each -> Pattern.quote(Character.toString(each)))
                        .collect(Collectors.joining("\\s*")));
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(URI file, String text) {
            super(file, Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    private static final class InMemory extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> classes;

        InMemory(JavaFileManager files, Map<String, ByteArrayOutputStream> classes) {
            super(files);
            this.classes = classes;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return classes.computeIfAbsent(name, any -> new ByteArrayOutputStream());
                }
            };
        }
    }
}
