package io.raftlock.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

import io.netty.channel.ChannelHandler;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The jar tells native images and shrinkers about every type that the codec may reflect on. */
class ReflectionMetadataTest {
    private static final String NATIVE_IMAGE =
            "/META-INF/native-image/io.raftlock/raft-lock-client/reflect-config.json";
    private static final String PROGUARD = "/META-INF/proguard/raft-lock-client.pro";
    private static final Pattern KEPT_RECORDS =
            Pattern.compile("(?m)^-keep class (\\S+)\\*\\* extends java.lang.Record \\{ \\*; }$");
    private static final Pattern KEPT_INTERFACES =
            Pattern.compile("(?m)^-keep interface (\\S+)\\*\\*$");

    private static final Set<Class<?>> TYPES = recordsAndSealedInterfaces();

    /** Returns those of the protocol, and those that they contain, wherever they are declared. */
    private static Set<Class<?>> recordsAndSealedInterfaces() {
        Set<Class<?>> found = new TreeSet<>(Comparator.comparing(Class::getName));
        classesIn(Request.class.getPackageName()).forEach(type -> collect(type.reflect(), found));
        return found;
    }

    /** Netty reads their type arguments, and looks for the methods that they override. */
    private static Stream<Class<?>> channelHandlers() {
        return classesIn("io.raftlock")
                .filter(type -> type.isAssignableTo(ChannelHandler.class))
                .sorted(Comparator.comparing(JavaClass::getName))
                .map(JavaClass::reflect);
    }

    private static Stream<JavaClass> classesIn(String packageName) {
        return new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages(packageName)
                        .stream();
    }

    private static void collect(Type type, Set<Class<?>> found) {
        if (type instanceof ParameterizedType generic) {
            List.of(generic.getActualTypeArguments()).forEach(each -> collect(each, found));
        } else if (type instanceof Class<?> record && record.isRecord() && found.add(record)) {
            for (RecordComponent component : record.getRecordComponents()) {
                collect(component.getGenericType(), found);
            }
        } else if (type instanceof Class<?> sealed
                && sealed.isInterface()
                && sealed.isSealed()
                && found.add(sealed)) {
            List.of(sealed.getPermittedSubclasses()).forEach(each -> collect(each, found));
        }
    }

    @Test
    void theNativeImageMetadataListsExactlyTheseTypesAndTheChannelHandlers() throws IOException {
        assertThat(TYPES).contains(Request.Hello.class, UserChange.class);
        String expected =
                Stream.concat(TYPES.stream(), channelHandlers())
                        .map(ReflectionMetadataTest::entry)
                        .collect(joining(",\n", "[\n", "\n]\n"));
        Path current = Files.writeString(Path.of("target", "reflect-config.json"), expected);
        assertThat(resource(NATIVE_IMAGE))
                .as(
                        "if the protocol has changed, copy %s to src/main/resources%s",
                        current, NATIVE_IMAGE)
                .isEqualToNormalizingNewlines(expected);
    }

    private static String entry(Class<?> type) {
        String access =
                type.isRecord()
                        ? "\"allRecordComponents\": true, \"allPublicConstructors\": true,"
                                + " \"allDeclaredMethods\": true"
                        : type.isSealed()
                                ? "\"allPermittedSubclasses\": true"
                                : "\"queryAllPublicMethods\": true";
        return "  {\"name\": \"%s\", %s}".formatted(type.getName(), access);
    }

    @Test
    void theProGuardRulesKeepTheseTypesAndTheirAttributes() throws IOException {
        String rules = resource(PROGUARD);
        for (Class<?> type : TYPES) {
            Pattern rule = type.isRecord() ? KEPT_RECORDS : KEPT_INTERFACES;
            assertThat(rule.matcher(rules).results().map(match -> match.group(1)))
                    .as("a rule keeps %s", type)
                    .anyMatch(type.getName()::startsWith);
        }
        assertThat(
                        rules.lines()
                                .filter(line -> line.startsWith("-keepattributes "))
                                .flatMap(Pattern.compile("[ ,]")::splitAsStream))
                .contains("Record", "Signature", "PermittedSubclasses");
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Request.class.getResourceAsStream(name)) {
            assertThat(in).as(name).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
