package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class TextTableTest {
    private final TextTable table = new TextTable(List.of("LOCK", "STATE"), List.of());

    @Test
    void oneLongNameShiftsOnlyItsOwnRow() {
        String name = "x".repeat(60);
        table.add(List.of("orders", "held"));
        table.add(List.of(name, "held"));
        assertThat(table.lines()).containsExactly("LOCK    STATE", "orders  held", name + "  held");
    }

    @Test
    void namesThatAreAllLongStayAligned() {
        table.add(List.of("x".repeat(50), "held"));
        table.add(List.of("x".repeat(60), "held"));
        assertThat(table.lines())
                .allSatisfy(line -> assertThat(line.lastIndexOf(' ')).isEqualTo(61));
    }

    @Test
    void noCellCanReorderItsRow() {
        table.add(List.of("a" + Character.toString(0x202E), "held"));
        assertThat(table.lines().get(1)).isEqualTo("a\\u{202e}  held");
    }
}
