package io.raftlock.consumer;

import static javax.lang.model.element.Modifier.ABSTRACT;
import static javax.lang.model.element.Modifier.FINAL;
import static javax.lang.model.element.Modifier.PROTECTED;
import static javax.lang.model.element.Modifier.PUBLIC;
import static javax.lang.model.element.Modifier.SEALED;
import static javax.lang.model.element.Modifier.STATIC;

import com.sun.source.util.JavacTask;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Name;
import javax.lang.model.element.Parameterizable;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.ExecutableType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.ToolProvider;

/**
 * Describes the public types in a folder of class files, as the compiler sees them. A type has one
 * line for its kind, for each supertype and for each member. Members that it inherits from other
 * raft-lock types count as its own, so they may move between those.
 */
final class Signatures {
    /** The line of a type that programs can implement or extend. */
    static final String OPEN = "can be extended";

    private static final String OWN = "io.raftlock.";

    /** Only newer compilers print those of types. */
    private static final String ANNOTATION = "@[\\w.]+ ";

    private final JavacTask compiler;
    private final Internals omitted;
    private final Map<String, Set<String>> types = new TreeMap<>();

    private Signatures(List<Path> classPath, Internals omitted) {
        this.omitted = omitted;
        String path = join(classPath, Path::toString, File.pathSeparator);
        List<String> options = List.of("-proc:none", "-cp", path);
        compiler =
                (JavacTask)
                        ToolProvider.getSystemJavaCompiler()
                                .getTask(null, null, null, options, null, null);
    }

    /** Returns all lines of the public types with these names, and of the types nested in them. */
    static Map<String, Set<String>> of(Path folder, Set<String> names, List<Path> classPath)
            throws IOException {
        return describe(folder, names::contains, classPath, new Internals());
    }

    /**
     * Returns the lines of each public type, except for what is internal or uses an internal type.
     */
    static Map<String, Set<String>> ofApi(Path folder, Internals internals, List<Path> classPath)
            throws IOException {
        return describe(folder, name -> !internals.hasType(name), classPath, internals);
    }

    private static Map<String, Set<String>> describe(
            Path folder, Predicate<String> names, List<Path> classPath, Internals omitted)
            throws IOException {
        Signatures signatures =
                new Signatures(
                        Stream.concat(Stream.of(folder), classPath.stream()).toList(), omitted);
        try (Stream<Path> files = Files.walk(folder.resolve("io"))) {
            files.map(file -> folder.relativize(file).toString().replace(File.separatorChar, '.'))
                    .filter(file -> file.matches("[\\w.]+\\.class"))
                    .map(file -> file.replaceFirst("\\.class$", ""))
                    .filter(names)
                    .forEach(
                            name ->
                                    signatures.add(
                                            signatures
                                                    .compiler
                                                    .getElements()
                                                    .getTypeElement(name)));
        }
        return signatures.types;
    }

    private void add(TypeElement type) {
        if (!isVisible(type) || omitted.hasType(type.getQualifiedName().toString())) {
            return;
        }
        boolean isOpen = isOpen(type);
        List<String> lines = new ArrayList<>();
        lines.add(kind(type));
        if (isOpen) {
            lines.add(OPEN);
        }
        addSupertypes(type.asType(), lines);
        for (Element member : members(type)) {
            String line = modifiers(member, isOpen) + signature(member, type);
            boolean isInternal =
                    omitted.hasMember(member) || omitted.appearIn(line.replaceAll(ANNOTATION, ""));
            // Programs depend on every method that they must implement.
            if (!isInternal || line.startsWith("abstract ")) {
                lines.add(line);
            }
        }
        Name ownPackage = compiler.getElements().getPackageOf(type).getQualifiedName();
        String wellKnown =
                "\\b(java.lang|java.time|java.util|java.util.concurrent|java.util.function|%s)\\.(?=[A-Z])"
                        .formatted(ownPackage);
        types.put(
                type.getQualifiedName().toString(),
                lines.stream()
                        // The compiler prints the binary name of a nested type that it has not
                        // loaded.
                        .map(line -> line.replace('$', '.'))
                        .map(line -> line.replaceAll(ANNOTATION, "").replaceAll(wellKnown, ""))
                        .collect(Collectors.toCollection(TreeSet::new)));
        ElementFilter.typesIn(type.getEnclosedElements()).forEach(this::add);
    }

    private static boolean isVisible(Element element) {
        return element.getModifiers().contains(PUBLIC)
                || element.getModifiers().contains(PROTECTED);
    }

    private static boolean isOpen(TypeElement type) {
        return !type.getModifiers().contains(FINAL)
                && !type.getModifiers().contains(SEALED)
                && (type.getKind().isInterface()
                        || ElementFilter.constructorsIn(type.getEnclosedElements()).stream()
                                .anyMatch(Signatures::isVisible));
    }

    private static String kind(TypeElement type) {
        String kind = "is " + type.getKind().name().toLowerCase(Locale.ROOT) + typeParameters(type);
        return type.getKind() == ElementKind.RECORD
                ? kind
                        + "("
                        + join(
                                type.getRecordComponents(),
                                each ->
                                        each.getAccessor().getReturnType()
                                                + " "
                                                + each.getSimpleName(),
                                ", ")
                        + ")"
                : kind;
    }

    private void addSupertypes(TypeMirror type, List<String> lines) {
        for (TypeMirror parent : compiler.getTypes().directSupertypes(type)) {
            if (parent.toString().matches("java\\.lang\\.(Object|Record|Enum<.*)")) {
                continue;
            }
            boolean isOwn = parent.toString().startsWith(OWN);
            if ((!isOwn || isVisible(compiler.getTypes().asElement(parent)))
                    && !omitted.appearIn(parent.toString())) {
                lines.add("extends " + parent);
            }
            if (isOwn) {
                addSupertypes(parent, lines);
            }
        }
    }

    /** Leaves out what other libraries implement, since that depends on their versions. */
    private List<Element> members(TypeElement type) {
        List<? extends Element> all = compiler.getElements().getAllMembers(type);
        List<Element> members = new ArrayList<>(all);
        members.removeIf(
                member ->
                        !member.getEnclosingElement().toString().startsWith(OWN)
                                && !member.getModifiers().contains(ABSTRACT));
        members.removeIf(
                member ->
                        member instanceof TypeElement
                                || !isVisible(member)
                                || isImplied(member, type));
        for (ExecutableElement method : ElementFilter.methodsIn(all)) {
            members.removeIf(
                    member ->
                            member instanceof ExecutableElement other
                                    && compiler.getElements().overrides(method, other, type));
        }
        return members;
    }

    /** Whether the line with the kind of the type already says that it has this member. */
    private static boolean isImplied(Element member, TypeElement type) {
        String text = member.toString().replaceAll(ANNOTATION, "");
        return text.matches("toString\\(\\)|hashCode\\(\\)|equals\\(java.lang.Object\\)")
                || (type.getKind() == ElementKind.ENUM
                        && text.matches("values\\(\\)|valueOf\\(java.lang.String\\)"))
                || type.getRecordComponents().stream()
                        .anyMatch(each -> text.equals(each.getSimpleName() + "()"));
    }

    private static String modifiers(Element member, boolean isOpen) {
        return Stream.of(ABSTRACT, FINAL, PROTECTED, STATIC)
                .filter(member.getModifiers()::contains)
                .filter(each -> isOpen || each == STATIC || member.getKind().isField())
                .filter(each -> !hasDefaultValue(member))
                .map(each -> each + " ")
                .collect(Collectors.joining());
    }

    /** An element of an annotation that programs may leave out. */
    private static boolean hasDefaultValue(Element member) {
        return member instanceof ExecutableElement method && method.getDefaultValue() != null;
    }

    private String signature(Element member, TypeElement type) {
        if (!(member instanceof ExecutableElement method)) {
            return member.asType() + " " + member.getSimpleName();
        }
        ExecutableType seen =
                (ExecutableType)
                        compiler.getTypes().asMemberOf((DeclaredType) type.asType(), method);
        String name =
                method.getKind() == ElementKind.CONSTRUCTOR
                        ? "new"
                        : seen.getReturnType() + " " + method.getSimpleName();
        String parameters = join(seen.getParameterTypes(), Object::toString, ", ");
        String thrown = join(seen.getThrownTypes(), Object::toString, ", ");
        return "%s%s(%s)%s"
                .formatted(
                        name,
                        typeParameters(method),
                        method.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters,
                        thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String typeParameters(Parameterizable generic) {
        String all =
                join(
                        generic.getTypeParameters(),
                        each -> each + " extends " + each.getBounds(),
                        ", ");
        return all.isEmpty()
                ? ""
                : "<"
                        + all.replaceAll(ANNOTATION, "").replace(" extends java.lang.Object", "")
                        + ">";
    }

    private static <T> String join(List<T> items, Function<T, String> text, String separator) {
        return items.stream().map(text).collect(Collectors.joining(separator));
    }
}
