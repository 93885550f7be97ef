package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactivex.Completable;
import io.reactivex.Flowable;
import io.reactivex.Maybe;
import io.reactivex.Observable;
import io.reactivex.Single;

import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.flow.Flow;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The results and names that are logged as errors, and rejected with {@code strict}. */
@ExtendWith(OutputCaptureExtension.class)
class StrictTest {
    private static final Method WITH_NAMES = ClassUtils.getMethod(Names.class, "pay", Object.class);
    private static final Method NO_PARAMETERS = ClassUtils.getMethod(Names.class, "report");

    /** The JDK is compiled without {@code -parameters}. */
    private static final Method WITHOUT_NAMES =
            ClassUtils.getMethod(LongConsumer.class, "accept", long.class);

    interface Results {
        @Bean
        @Locked("lock")
        CommandLineRunner runner();

        @Locked("lock")
        Flow<String> flow();

        @Locked("lock")
        Deferred<String> deferred();

        @Locked("lock")
        Publisher<String> publisher();

        @Locked("lock")
        Flowable<String> flowable();

        @Locked("lock")
        Observable<String> observable();

        @Locked("lock")
        Single<String> single();

        @Locked("lock")
        Maybe<String> maybe();

        @Locked("lock")
        Completable completable();

        @Locked("lock")
        ResponseEntity<Flow<String>> inEntity();

        @Locked("lock")
        CompletableFuture<Publisher<String>> inFuture();
    }

    interface Names {
        void pay(Object path);

        void report();
    }

    private static MockEnvironment environment(boolean isStrict) {
        return new MockEnvironment()
                .withProperty(StartupErrors.STRICT, Boolean.toString(isStrict))
                .withProperty("path", "/usr/bin")
                .withProperty("region", "eu");
    }

    private static LockNameTemplate parse(Method method, String template, boolean isStrict) {
        MockEnvironment environment = environment(isStrict);
        DefaultListableBeanFactory beanFactory = new DefaultListableBeanFactory();
        beanFactory.addEmbeddedValueResolver(environment::resolvePlaceholders);
        return LockNameTemplate.parse(
                method, template, beanFactory, new StartupErrors(environment));
    }

    private static String nameOf(LockNameTemplate template, Object argument) {
        return template.resolve(new Tenant(), new Object[] {argument});
    }

    static Stream<Method> deferredResults() {
        return Stream.of(Results.class.getMethods());
    }

    @ParameterizedTest
    @MethodSource("deferredResults")
    void aDeferredResultIsReportedWithoutReactor(Method method, CapturedOutput output) {
        DefaultListableBeanFactory beanFactory = new DefaultListableBeanFactory();
        LockedMethods strict = new LockedMethods(beanFactory, environment(true));
        LockedMethods lenient = new LockedMethods(beanFactory, environment(false));

        assertThatThrownBy(() -> strict.matches(method, Results.class))
                .hasMessageContaining("would release the lock too early");
        assertThat(lenient.matches(method, Results.class)).isTrue();
        assertThat(output).contains("ERROR", "Results." + method.getName(), "Move @Locked");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders/#id",
                "orders/{id}",
                "orders/{order.id}",
                "orders/{0}",
                "orders/%s",
                "orders/#root.args[0]",
                "orders/${id}",
                "orders/@tenants.current()"
            })
    void anExpressionInPlainTextIsReportedAndKeepsItsName(String template, CapturedOutput output) {
        for (Method method : List.of(WITH_NAMES, WITHOUT_NAMES)) {
            assertThatThrownBy(() -> parse(method, template, true))
                    .hasMessageContaining("plain text and the same for every call");
            assertThat(nameOf(parse(method, template, false), 42L)).isEqualTo(template);
            assertThat(output).contains("ERROR", method.getName(), "#{'");
            // The remedy names the same lock.
            assertThat(nameOf(parse(method, "#{'" + template + "'}", true), 42L))
                    .isEqualTo(template);
        }
    }

    @Test
    void aPlaceholderThatIsNamedAfterAParameterIsReported() {
        assertThatThrownBy(() -> parse(WITH_NAMES, "files${path}", true))
                .hasMessageContaining("a property and not the parameter path");
        assertThat(nameOf(parse(WITH_NAMES, "files${path}", false), 42))
                .isEqualTo("files/usr/bin")
                .isEqualTo(nameOf(parse(WITH_NAMES, "files#{'${path}'}", true), 42));
    }

    @Test
    void textThatCannotBeAMistakeIsNotReported() {
        assertThat(nameOf(parse(NO_PARAMETERS, "{chat}/#general", true), 42))
                .isEqualTo("{chat}/#general");
        assertThat(nameOf(parse(WITHOUT_NAMES, "tickets/#7/a@b.example", true), 42L))
                .isEqualTo("tickets/#7/a@b.example");
        assertThat(nameOf(parse(WITH_NAMES, "{orders}/${region}/#{#path}", true), 42))
                .isEqualTo("{orders}/eu/42");
    }

    static final class Tenant {}

    /** Prints its field, as the {@code toString} of Lombok or of a Kotlin data class does. */
    record Key(Object part) {
        @Override
        public String toString() {
            return "Key(part=" + part + ")";
        }
    }

    static Stream<Key> keysWithIdentityHashes() {
        Runnable lambda = () -> {};
        return Stream.of(new Tenant(), new Object(), new byte[1], new String[1], lambda)
                .map(Key::new);
    }

    @ParameterizedTest
    @MethodSource("keysWithIdentityHashes")
    void anIdentityHashIsReportedOncePerMethod(Key key, CapturedOutput output) {
        for (String template : List.of("#{#path}", "#{'orders.' + #path}", "#{#path.toString()}")) {
            assertThatThrownBy(() -> nameOf(parse(WITH_NAMES, template, true), key))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("Names.pay", "identity hash", "implement toString");
        }
        LockNameTemplate lenient = parse(WITH_NAMES, "#{#path}", false);

        assertThat(nameOf(lenient, key)).isEqualTo(key.toString());
        nameOf(lenient, new Key(new Tenant()));

        assertThat(output.getAll()).containsOnlyOnce("identity hash");
    }

    @Test
    void aValueThatOnlyLooksLikeAnIdentityHashIsAccepted() {
        LockNameTemplate template = parse(WITH_NAMES, "#{#path}", true);
        for (Object value :
                List.of(
                        new Key("Repository@1b6d3586"),
                        new Key("Bob@decade.example"),
                        "java.lang.Object@1b6d3586")) {
            assertThat(nameOf(template, value)).isEqualTo(value.toString());
        }
    }
}
