package io.raftlock.harness.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceChangeTest {
    private final SourceChange change = new SourceChange("lock/Locks", "holds.add(a, b);", "$1();");

    @ParameterizedTest
    @ValueSource(
            strings = {"holds.add(a, b);", "holds.add(a,b);", "holds\r\n\t.add(\n    a,\n    b);"})
    void aTextIsReplacedHoweverItIsFormatted(String text) {
        assertThat(change.applyTo("// before\n" + text + "\nafter"))
                .isEqualTo("// before\n$1();\nafter");
    }

    @Test
    void aMissingTextIsAnError() {
        assertThatIllegalStateException()
                .isThrownBy(() -> change.applyTo("holds_add(a, b);"))
                .withMessageContaining("occurs 0 times in lock/Locks.java");
    }

    @Test
    void anAmbiguousTextIsAnError() {
        assertThatIllegalStateException()
                .isThrownBy(() -> change.applyTo("holds.add(a, b); holds.add(\na, b);"))
                .withMessageContaining("occurs 2 times");
    }
}
