package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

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
    void theWarningShowsAnExpressionThatNamesBothAlike(String written, String suggested) {
        LockNameTemplate boxed = parse("nullable", "o/#{" + written + "}");
        assertThat(name(boxed, new OrderId(42))).isEqualTo("o/OrderId(value=42)");
        assertThat(boxed.warnings()).singleElement().asString().contains("#{" + suggested + "}");

        LockNameTemplate corrected = parse("nullable", "o/#{" + suggested + "}");
        assertThat(corrected.warnings()).isEmpty();
        assertThat(name(corrected, new OrderId(42)))
                .isEqualTo(name(parse("nonNull", "o/#{" + written + "}"), 42L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "o/#{#id.value}", "o/#{#id == null ? 'new' : 'old'}"})
    void aNameWithoutTheBoxGetsNoWarning(String template) {
        assertThat(parse("nullable", template).warnings()).isEmpty();
    }

    @Test
    void theApplicationStartsWithOneWarning(CapturedOutput output) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                .withPropertyValues("raft-lock.endpoints=127.0.0.1:1")
                .withBean(Orders.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(output.toString().lines().filter(line -> line.contains("value class")))
                .singleElement()
                .asString()
                .contains("WARN", "Orders.nullable");
    }
}
