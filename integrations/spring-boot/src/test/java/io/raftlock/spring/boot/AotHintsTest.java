package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GenerationContext;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeHint;
import org.springframework.aot.hint.TypeReference;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The hints that Spring's ahead-of-time processing collects for an application. */
class AotHintsTest {
    private static final RuntimeHints HINTS = new RuntimeHints();

    public record CustomerId(UUID value) {}

    public static class Invoice {}

    public static class Order {
        public CustomerId getCustomer() {
            return new CustomerId(new UUID(0, 1));
        }

        public Invoice getInvoice() {
            return new Invoice();
        }
    }

    public static class Tenants {
        public Short current() {
            return 1;
        }
    }

    public static class Orders {
        @Locked(
                names = {
                    "#{@tenants.current()}/#{#order.customer}",
                    "#{T(java.time.YearMonth).from(#day)}"
                })
        public void pay(Order order, LocalDate day) {}
    }

    @BeforeAll
    static void process() throws ReflectiveOperationException {
        try (AnnotationConfigApplicationContext context =
                new AnnotationConfigApplicationContext()) {
            context.register(RaftLockAutoConfiguration.class, Orders.class);
            context.registerBean("tenants", Tenants.class);
            new ApplicationContextAotGenerator().processAheadOfTime(context, newGeneration());
        }
    }

    @Test
    void aCallOnThisFailsTheBuild() {
        try (AnnotationConfigApplicationContext context =
                new AnnotationConfigApplicationContext()) {
            context.register(RaftLockAutoConfiguration.class, CallsOnThisSamples.Direct.class);

            assertThatThrownBy(
                            () ->
                                    new ApplicationContextAotGenerator()
                                            .processAheadOfTime(context, newGeneration()))
                    .hasStackTraceContaining("Direct.entry calls it on this");
        }
    }

    /** By reflection, because Spring 7 has renamed the type of the first parameter. */
    private static GenerationContext newGeneration() throws ReflectiveOperationException {
        Constructor<?> constructor =
                Stream.of(DefaultGenerationContext.class.getConstructors())
                        .filter(each -> each.getParameterCount() == 3)
                        .findFirst()
                        .orElseThrow();
        Object names =
                constructor
                        .getParameterTypes()[0]
                        .getConstructor(ClassName.class)
                        .newInstance(ClassName.get("demo", "Application"));
        return (GenerationContext)
                constructor.newInstance(names, new InMemoryGeneratedFiles(), HINTS);
    }

    private static TypeHint hintOf(Class<?> type) {
        TypeHint hint = HINTS.reflection().getTypeHint(type);
        assertThat(hint).as(type.getName()).isNotNull();
        return hint;
    }

    @Test
    void expressionsCanCallWhatTheyReach() {
        assertThat(
                        List.of(
                                Order.class,
                                CustomerId.class,
                                UUID.class,
                                Tenants.class,
                                Short.class,
                                YearMonth.class,
                                LocalDate.class))
                .allSatisfy(
                        type ->
                                assertThat(hintOf(type).getMemberCategories())
                                        .contains(MemberCategory.INVOKE_PUBLIC_METHODS));
        assertThat(HINTS.reflection().getTypeHint(Invoice.class)).isNull();
    }

    @Test
    void propertiesThatAreNotBeansCanBeBoundAndListed() {
        assertThat(hintOf(LockedProperties.class).constructors()).isNotEmpty();
        assertThat(hintOf(EmbeddedNodeProperties.Member.class).methods())
                .anyMatch(method -> method.getName().equals("raft"));
    }

    @Test
    void everyOptionalClassThatTheStarterLooksForCanBeFound() throws IOException {
        Pattern lookup = Pattern.compile("isPresent\\(\\s*\"([^\"]+)\"");
        List<String> names = new ArrayList<>(List.of(MyBatisSessions.HOLDER));
        try (Stream<Path> files =
                Files.list(
                        SourceTree.file(
                                "integrations/spring-boot/src/main/java/io/raftlock/spring/boot"))) {
            for (Path file : files.toList()) {
                lookup.matcher(Files.readString(file))
                        .results()
                        .forEach(name -> names.add(name.group(1)));
            }
        }
        assertThat(names)
                .hasSizeGreaterThan(1)
                .allMatch(name -> HINTS.reflection().getTypeHint(TypeReference.of(name)) != null);
    }
}
