package io.raftlock.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueParsersTest {
    @ParameterizedTest
    @CsvSource({"False, false", "FALSE, false", "True, true", "TRUE, true"})
    void booleansAreSpelledAsInYaml(String text, boolean value) {
        assertThat(ValueParsers.flag(text)).isEqualTo(value);
    }
}
