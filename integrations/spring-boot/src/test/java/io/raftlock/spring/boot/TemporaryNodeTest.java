package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.embedded.EmbeddedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import java.util.ArrayList;
import java.util.List;

@ExtendWith(OutputCaptureExtension.class)
class TemporaryNodeTest {
    private final ApplicationContextRunner node =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(EmbeddedNodeAutoConfiguration.class))
                    .withPropertyValues(
                            "raft-lock.embedded.temporary=true", "spring.main.cloud-platform=none");
    private final ApplicationContextRunner application =
            node.withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class));

    @Test
    void onePropertyGivesLocksAndAWarning(CapturedOutput output) {
        application.run(
                context ->
                        assertThat(context.getBean(RaftLockClient.class).lock("a").call(() -> 1))
                                .isEqualTo(1));
        assertThat(output).contains("do not exclude other instances");
    }

    @Test
    void aRestartedApplicationGetsHigherTokens() {
        List<FencingToken> tokens = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            application.run(
                    context -> {
                        try (LockGrant grant =
                                context.getBean(RaftLockClient.class).lock("a").acquire()) {
                            tokens.add(grant.token());
                        }
                    });
        }
        assertThat(tokens.get(1).value()).isGreaterThan(tokens.get(0).value());
    }

    @ParameterizedTest
    @CsvSource({
        "raft-lock.endpoints=127.0.0.1:1, raft-lock.endpoints names a cluster",
        "raft-lock.endpoints[0]=127.0.0.1:1, raft-lock.endpoints names a cluster",
        "raft-lock.embedded.members[0].id=n1, members describe a cluster",
        "spring.main.cloud-platform=kubernetes, runs on KUBERNETES"
    })
    void itIsRefusedWhereTheApplicationLooksDeployed(String property, String reason) {
        node.withPropertyValues(property)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(reason));
    }

    @Test
    void aMissingDependencyIsNamed() {
        application
                .withClassLoader(new FilteredClassLoader(EmbeddedNode.class))
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .hasStackTraceContaining("io.raftlock:raft-lock-embedded"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft-lock.enabled=false", "raft-lock.embedded.enabled=false"})
    void itCanBeTurnedOff(String property) {
        node.withPropertyValues(property)
                .run(context -> assertThat(context).doesNotHaveBean(TemporaryNode.class));
    }
}
