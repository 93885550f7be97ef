package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Which templates and values name a lock. */
class LockNameTest {
    private static final List<String> TEMPLATES = List.of("orders/#{#id}", "#{'orders/' + #id}");

    /** The methods whose parameters the templates use. */
    interface Methods {
        void any(Object id);

        void list(List<Long> id);

        void closed(Closed id);
    }

    /** Spring converts it to text, because it can be made from text. */
    public static class Plain {
        public Plain(String unused) {}
    }

    static final class Closed {}

    static final class Printable {
        @Override
        public String toString() {
            return "printable";
        }
    }

    record Key(Object value) {}

    record Labelled(Object value) {
        @Override
        public String toString() {
            return "label";
        }
    }

    static Stream<Arguments> accepted() {
        return Stream.of(
                Arguments.of(42L, "42"),
                Arguments.of("bob@cafe", "bob@cafe"),
                Arguments.of(new BigDecimal("1.50"), "1.50"),
                Arguments.of(new UUID(0, 1), "00000000-0000-0000-0000-000000000001"),
                Arguments.of(ChronoUnit.DAYS, "DAYS"),
                Arguments.of(new byte[] {1, 2}, "1,2"),
                Arguments.of(new char[] {'a', 'b'}, "a,b"),
                Arguments.of(LocalDate.of(2026, 1, 31), "2026-01-31"),
                Arguments.of(YearMonth.of(2026, 1), "2026-01"),
                Arguments.of(Instant.EPOCH, "1970-01-01T00:00:00Z"),
                Arguments.of(new Printable(), "printable"),
                Arguments.of(new Key(new Key(7)), "Key[value=Key[value=7]]"),
                Arguments.of(new Key(List.of(1, 2)), "Key[value=[1, 2]]"),
                Arguments.of(new Labelled(new Closed()), "label"));
    }

    @ParameterizedTest
    @MethodSource("accepted")
    void aValueGivesTheSameNameInBothSpellings(Object value, String text) {
        for (String template : TEMPLATES) {
            assertThat(resolve(template, value)).isEqualTo("orders/" + text);
        }
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                Arguments.of(new Object(), "has no toString"),
                Arguments.of(new Plain("42"), "has no toString"),
                Arguments.of(new ProxyFactory(new Plain("42")).getProxy(), "has no toString"),
                Arguments.of(new Key(new Closed()), "has no toString"),
                Arguments.of(new Key(List.of(new Closed())), "has no toString"),
                Arguments.of(new Key(new byte[] {1}), "a collection"),
                Arguments.of(new Key(Set.of(1, 2)), "a collection"),
                Arguments.of(List.of(41, 42), "a collection"),
                Arguments.of(Map.of(1, 2), "a collection"),
                Arguments.of(new long[] {41, 42}, "a collection"),
                Arguments.of(Stream.of(41, 42), "a collection"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void aValueThatIdentifiesNothingIsRefused(Object value, String reason) {
        for (String template : TEMPLATES) {
            assertThatThrownBy(() -> resolve(template, value)).hasMessageContaining(reason);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"#{#id.toString()}", "#{'orders/%s'.formatted(#id)}"})
    void theDefaultToStringIsRefusedHoweverItIsCalled(String template) {
        assertThatThrownBy(() -> resolve(template, new Closed()))
                .hasMessageContaining("has no toString");
    }

    @Test
    void aRefusedCallNamesTheRemedy() {
        assertThatThrownBy(() -> resolve("#{#id}", new Object()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("implement toString");
    }

    @Test
    void anOptionalIsRefusedIfItsValueWouldBe() {
        assertThatThrownBy(() -> resolve("#{'orders/' + #id}", Optional.of(new Closed())))
                .hasMessageContaining("has no toString");
    }

    @Test
    void anExpressionMayUseAValueThatCannotBeAName() {
        assertThat(resolve("orders/#{#id[0]}", List.of(41, 42))).isEqualTo("orders/41");
        assertThat(resolve("#{T(String).join('-', #id)}", List.of("a", "b"))).isEqualTo("a-b");
    }

    @Test
    void aParameterOfAWrongTypeIsRefusedBeforeAnyCall() {
        for (String template : TEMPLATES) {
            assertThatThrownBy(() -> parse(template, "list", List.class))
                    .hasMessageContaining("a collection");
            assertThatThrownBy(() -> parse(template, "closed", Closed.class))
                    .hasMessageContaining("has no toString");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders/#id",
                "orders/{id}",
                "orders/{#id}",
                "orders/{id.value}",
                "'orders/' + #p0",
                "#{#id}/#a0"
            })
    void aParameterInAnotherSyntaxIsRefused(String template) {
        assertThatThrownBy(() -> parse(template, "any", Object.class))
                .hasMessageContaining("is plain text and not the parameter");
    }

    @ParameterizedTest
    @ValueSource(strings = {"channel/#general", "{tenant}/orders", "#identity", "#p1", "id"})
    void otherWordsArePlainText(String template) {
        assertThat(resolve(template, 42)).isEqualTo(template);
    }

    private static String resolve(String template, Object value) {
        return parse(template, "any", Object.class).resolve(new Object(), new Object[] {value});
    }

    private static LockNameTemplate parse(String template, String method, Class<?> parameter) {
        return LockNameTemplate.parse(
                ClassUtils.getMethod(Methods.class, method, parameter),
                template,
                new DefaultListableBeanFactory(),
                new StartupErrors(
                        new MockEnvironment().withProperty(StartupErrors.STRICT, "false")));
    }
}
