package io.raftlock.consumer;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The types and members that are not API, even if they are public: those that get no published
 * Javadoc, and those whose Javadoc says "Internal, not public API". Everything inside such a type
 * is internal too.
 */
final class Internals {
    private static final Pattern MARK =
            Pattern.compile("Internal,[\\s*]+not[\\s*]+public[\\s*]+API");
    private static final Pattern NAME = Pattern.compile("[\\w.]+");

    /** Qualified names. Those of methods and constructors end with the parameter types. */
    private final Set<String> names = new HashSet<>();

    /**
     * Adds the internals in a source folder.
     *
     * @param documented comma-separated globs for the files that get Javadoc
     */
    void scan(Path sources, String documented) throws IOException {
        PathMatcher matcher =
                sources.getFileSystem()
                        .getPathMatcher("glob:{" + documented.replaceAll("\\s", "") + "}");
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                Path relative = sources.relativize(file);
                if (!matcher.matches(relative)) {
                    names.add(
                            relative.toString()
                                    .replaceFirst("\\.java$", "")
                                    .replace(File.separatorChar, '.'));
                } else if (MARK.matcher(Files.readString(file)).find()) {
                    addMarked(file);
                }
            }
        }
    }

    /** Whether the text has the qualified name of an internal type. */
    boolean appearIn(String text) {
        return NAME.matcher(text.replace('$', '.'))
                .results()
                .anyMatch(name -> hasType(name.group()));
    }

    boolean hasType(String name) {
        int dot = name.lastIndexOf('.');
        return names.contains(name) || (dot > 0 && hasType(name.substring(0, dot)));
    }

    /** Whether the field, method or constructor itself is marked as internal. */
    boolean hasMember(Element member) {
        String name = member.getEnclosingElement() + "." + member.getSimpleName();
        return names.contains(
                member instanceof ExecutableElement method
                        ? name + simpleNames(method.getParameters().stream().map(Element::asType))
                        : name);
    }

    private void addMarked(Path file) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task =
                    (JavacTask)
                            compiler.getTask(
                                    null, files, null, null, null, files.getJavaFileObjects(file));
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree type : unit.getTypeDecls()) {
                    addMarked(
                            Trees.instance(task),
                            TreePath.getPath(unit, type),
                            unit.getPackageName() + ".");
                }
            }
        }
    }

    private void addMarked(Trees trees, TreePath path, String prefix) {
        String name;
        switch (path.getLeaf()) {
            case ClassTree type -> {
                name = prefix + type.getSimpleName();
                for (Tree member : type.getMembers()) {
                    addMarked(trees, new TreePath(path, member), name + ".");
                }
            }
            case MethodTree method ->
                    name =
                            prefix
                                    + method.getName()
                                    + simpleNames(
                                            method.getParameters().stream()
                                                    .map(VariableTree::getType));
            case VariableTree field -> name = prefix + field.getName();
            default -> {
                return;
            }
        }
        String comment = trees.getDocComment(path);
        if (comment != null && MARK.matcher(comment).find()) {
            names.add(name);
        }
    }

    /** Spells types the same way, whether they come from a source file or a class file. */
    private static String simpleNames(Stream<?> types) {
        return types.toList()
                .toString()
                .replace("...", "[]")
                .replaceAll("@[\\w.]+|\\w+\\.|\\s", "");
    }
}
