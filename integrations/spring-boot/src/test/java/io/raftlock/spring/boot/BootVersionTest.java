package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.harness.host.LoopbackPorts;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The build repeats this class with each version that the starter treats differently. */
@ExtendWith(OutputCaptureExtension.class)
class BootVersionTest {
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    static class Orders {
        @Locked("orders")
        void pay() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnsupportedVersionIsReported(boolean isStrict, CapturedOutput output) {
        String version = SpringBootVersion.getVersion();
        assertThat(version).isEqualTo(System.getProperty("expected.boot.version", version));

        Throwable failure = catchThrowable(() -> startAndStop(isStrict));

        if (version.startsWith("2.")) {
            assertThat(failure)
                    .hasMessageContainingAll(
                            "Spring Boot 3.2 or later", version, "raft-lock-client");
            assertThat(output).contains("APPLICATION FAILED TO START");
        } else if (version.startsWith("3.1.")) {
            assertThat(failure != null).isEqualTo(isStrict);
            assertThat(output).contains("ERROR", "Orders.pay commits even if", "Spring Boot 3.2");
        } else {
            assertThat(failure).isNull();
            assertThat(output).doesNotContain("Spring Boot 3.2 or later");
        }
    }

    private static void startAndStop(boolean isStrict) {
        new SpringApplicationBuilder(Orders.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--raft-lock.endpoints=127.0.0.1:" + new LoopbackPorts().next(),
                        "--raft-lock.strict=" + isStrict)
                .close();
    }
}
