package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

class LoopbackPortsTest {
    /** Enough for random ports to collide. */
    private static final int COUNT = 1_000;

    private static final int FIRST_GIVEN = new LoopbackPorts().next();

    @Test
    void portsStartBelowThoseThatTestNodesTakeAtRandom() {
        assertThat(FIRST_GIVEN).isLessThan(15_000);
    }

    @Test
    void noPortIsGivenTwice() {
        assertThat(take()).doesNotHaveDuplicates();
    }

    @Test
    void anotherProcessGetsOtherPorts() {
        List<String> ours = take();

        String theirs =
                Programs.check(
                        Duration.ofMinutes(2),
                        List.of(
                                Programs.ofJdk("java"),
                                "-cp",
                                System.getProperty("java.class.path"),
                                LoopbackPortsTest.class.getName()),
                        "");

        assertThat(theirs.lines().filter(line -> line.matches("\\d+")))
                .hasSize(COUNT)
                .doesNotContainAnyElementsOf(ours);
    }

    public static void main(String[] arguments) {
        take().forEach(System.out::println);
    }

    private static List<String> take() {
        return Stream.generate(() -> Integer.toString(new LoopbackPorts().next()))
                .limit(COUNT)
                .toList();
    }
}
