package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import kotlin.jvm.JvmInline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Names from Kotlin value classes, written here as Kotlin compiles them. */
@ExtendWith(OutputCaptureExtension.class)
class BoxedValueClassesTest {

    @JvmInline
    public static final class OrderId {
        private final long value;

        OrderId(long value) {
            this.value = value;
        }

        public long getValue() {
            return value;
        }

        @Override
        public String toString() {
            return "OrderId(value=" + value + ")";
        }
    }

    static class Orders {
        @Locked("o/#{#id}")
        public void nonNull(long id) {}

        @Locked("o/#{#id}")
        public void nullable(OrderId id) {}
    }

    private static LockNameTemplate parse(String method, String template) {
        return LockNameTemplate.parse(
                ClassUtils.getMethod(Orders.class, method, (Class<?>[]) null),
                template,
                new DefaultListableBeanFactory(),
                new StartupErrors(new MockEnvironment()));
    }

    private static String name(LockNameTemplate template, Object id) {
        return template.resolve(new Orders(), new Object[] {id});
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "#id, #id?.value",
                "#p0 ?: 'none', #p0?.value ?: 'none'",
                "'' + #id, '' + #id?.value",
                "#id.toString(), #id?.value.toString()",
                "#id == null ? 0 : #id, #id == null ? 0 : #id?.value"
            })
    void theMessageShowsHowToNameBothAlikeAndHowToKeepTheName(String written, String suggested) {
        InvalidLockedException mistake =
                (InvalidLockedException)
                        catchThrowable(() -> parse("nullable", "o/#{" + written + "}"));
        List<String> remedies =
                Pattern.compile("#\\{[^}]*}")
                        .matcher(mistake.action())
                        .results()
                        .map(MatchResult::group)
                        .toList();

        assertThat(remedies).hasSize(2).startsWith("#{" + suggested + "}");
        assertThat(name(parse("nullable", "o/" + remedies.get(0)), new OrderId(42)))
                .isEqualTo(name(parse("nonNull", "o/#{" + written + "}"), 42L));
        assertThat(name(parse("nullable", "o/" + remedies.get(1)), new OrderId(42)))
                .isEqualTo("o/OrderId(value=42)");
    }

    @Test
    void theKeptNameStillHasItsDefaultForNull() {
        String kept = "o/#{T(java.util.Objects).toString(#id, null) ?: 'none'}";
        assertThat(name(parse("nullable", kept), null)).isEqualTo("o/none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "o/#{#id.value}", "o/#{#id == null ? 'new' : 'old'}"})
    void aNameWithoutTheBoxIsAccepted(String template) {
        assertThat(name(parse("nullable", template), new OrderId(42))).doesNotContain("OrderId");
    }

    @Test
    void theApplicationStartsOnlyWithoutStrict(CapturedOutput output) {
        ApplicationContextRunner runner =
                new ApplicationContextRunner()
                        .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                        .withPropertyValues("raft-lock.endpoints=127.0.0.1:1")
                        .withBean(Orders.class);

        runner.withPropertyValues("raft-lock.strict=false")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output.toString().lines().filter(line -> line.contains("value class")))
                .singleElement()
                .asString()
                .contains("ERROR", "Orders.nullable");
        runner.run(context -> assertThat(context).getFailure().hasMessageContaining("value class"));
    }
}
