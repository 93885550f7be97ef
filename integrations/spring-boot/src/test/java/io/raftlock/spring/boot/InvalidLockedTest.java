package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Annotations that cannot work end the start of a program. */
class InvalidLockedTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                    .withPropertyValues(TestNode.property());

    static class NoName {
        @Locked
        void run() {}
    }

    static class UnknownParameter {
        @Locked("orders/#{#ident}")
        void run(long id) {}
    }

    static class PlainWord {
        @Locked("orders/#{id.value}")
        void run(Long id) {}
    }

    static class BrokenTemplate {
        @Locked("orders/#{#id")
        void run(long id) {}
    }

    /** Spring looks at the methods of a subclass first. */
    static class BesideFinal extends FinalMethod {
        @Locked("other")
        void other() {}
    }

    static class BesidePrivate extends PrivateMethod {
        @Locked("other")
        void other() {}
    }

    static class StaticMethod {
        @Locked("orders")
        static void run() {}
    }

    static class BesideStatic extends StaticMethod {
        @Locked("other")
        void other() {}
    }

    static class NameAndNames {
        @Locked(name = "a", names = "b")
        void run() {}
    }

    static class ReadSet {
        @Locked(
                names = {"a", "b"},
                mode = Locked.Mode.READ)
        void run() {}
    }

    static class SetWithPermits {
        @Locked(
                names = {"a", "b"},
                permits = "2")
        void run() {}
    }

    static class WriteWithMinHold {
        @Locked(name = "a", mode = Locked.Mode.WRITE, minHold = "1s")
        void run() {}
    }

    static class NoPermits {
        @Locked(name = "a", permits = "0")
        void run() {}
    }

    static class NoTime {
        @Locked(name = "orders", maxWait = "soon")
        void run() {}
    }

    static class NegativeTime {
        @Locked(name = "orders", maxHold = "-1s")
        void run() {}
    }

    static class PrivateMethod {
        @Locked("orders")
        private void run() {}
    }

    static class FinalMethod {
        @Locked("orders")
        final void run() {}
    }

    static class PlainFuture {
        @Locked("orders")
        Future<String> run() {
            throw new AssertionError();
        }
    }

    static class Reactive {
        @Locked("orders")
        Flow.Publisher<String> run() {
            throw new AssertionError();
        }
    }

    static class Generic<T> {
        @Locked("orders")
        T run(T result) {
            return result;
        }
    }

    static class InheritedFuture extends Generic<Future<String>> {}

    static class SkippedResult {
        @Locked(name = "orders", skipIfTaken = true)
        String run() {
            throw new AssertionError();
        }
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(NoName.class, "has no name"),
                Arguments.of(UnknownParameter.class, "#ident, which is not a parameter"),
                Arguments.of(PlainWord.class, "\"id\", which is not an expression"),
                Arguments.of(BrokenTemplate.class, "is not a valid template"),
                Arguments.of(NameAndNames.class, "has both name and names"),
                Arguments.of(ReadSet.class, "several names and mode READ"),
                Arguments.of(SetWithPermits.class, "several names and permits"),
                Arguments.of(WriteWithMinHold.class, "mode WRITE and minHold"),
                Arguments.of(NoPermits.class, "not a number from 1"),
                Arguments.of(NoTime.class, "has the maxWait \"soon\", which is not a duration"),
                Arguments.of(NegativeTime.class, "maxHold must be positive"),
                Arguments.of(PrivateMethod.class, "cannot intercept a method that is private"),
                Arguments.of(FinalMethod.class, "cannot intercept a method that is private"),
                Arguments.of(PlainFuture.class, "would release the lock too early"),
                Arguments.of(Reactive.class, "would release the lock too early"),
                Arguments.of(SkippedResult.class, "the method returns a value"));
    }

    @Test
    void anInheritedMethodHasTheReturnTypeOfItsBean() {
        runner.withBean(InheritedFuture.class)
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .rootCause()
                                        .hasMessageContaining("too early"));
    }

    @ParameterizedTest
    @ValueSource(classes = {BesideFinal.class, BesidePrivate.class, BesideStatic.class})
    void aMethodThatCannotBeInterceptedIsFoundBesideOthers(Class<?> bean) {
        runner.withBean(bean)
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .rootCause()
                                        .hasMessageContaining("cannot intercept"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void theReportNamesTheMethodAndTheMistake(Class<?> bean, String mistake) {
        runner.withBean(bean)
                .run(
                        context -> {
                            FailureAnalysis report =
                                    new InvalidLockedFailureAnalyzer()
                                            .analyze(context.getStartupFailure());
                            assertThat(report.getDescription())
                                    .startsWith("@Locked on " + bean.getName() + ".run ")
                                    .contains(mistake);
                            assertThat(report.getAction()).endsWith(".");
                        });
    }
}
