package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import java.nio.file.Path;

/** A placeholder whose variable is not set never serves as a secret, even without strict. */
class UnresolvedPlaceholdersTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(
                                    RaftLockAutoConfiguration.class,
                                    EmbeddedNodeAutoConfiguration.class))
                    .withPropertyValues("raft-lock.strict=false");

    private static void assertRejects(ApplicationContextRunner application, String property) {
        application
                .withPropertyValues("raft-lock." + property + "=hidden-${NOT_SET}")
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .hasMessageContaining(
                                                property + " has a ${...} placeholder")
                                        .hasMessageNotContaining("hidden"));
    }

    @ParameterizedTest
    @CsvSource({
        "credentials.secret, credentials.user=billing",
        "credentials.user, credentials.secret=made-up-secret",
        "tls.store-password, tls.store=billing.p12",
        "embedded.options.admin-secret, embedded.temporary=true"
    })
    void theApplicationDoesNotStart(String property, String other) {
        assertRejects(runner.withPropertyValues("raft-lock." + other), property);
    }

    @Test
    void norDoesOneThatHostsAMember(@TempDir Path folder) {
        assertRejects(
                runner.withPropertyValues(
                        "raft-lock.embedded.node-id=n1",
                        "raft-lock.embedded.data-dir=" + folder,
                        "raft-lock.embedded.members[0].id=n1",
                        "raft-lock.embedded.members[0].raft=127.0.0.1:1",
                        "raft-lock.embedded.members[0].client=127.0.0.1:2"),
                "embedded.options.admin-secret");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aResolvedPlaceholderAndADollarSignAreAccepted() {
        runner.withPropertyValues(
                        TestNode.property(),
                        "secret=made-up",
                        "raft-lock.credentials.user=billing",
                        "raft-lock.credentials.secret=${secret}${unset:-}$ecret{1}")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
