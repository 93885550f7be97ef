package io.raftlock.harness.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.Stream;

class LoopbackPortsTest {
    @Test
    void noPortIsGivenTwice() {
        LoopbackPorts ports = new LoopbackPorts();
        assertThat(Stream.generate(ports::next).limit(500)).doesNotHaveDuplicates();
    }
}
