package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockInfo;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the properties make of the client. */
@ExtendWith(OutputCaptureExtension.class)
class ClientPropertiesTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                    .withPropertyValues(TestNode.property());

    @Configuration
    @EnableAutoConfiguration
    static class Program {}

    static class SecondClient {
        @Bean(defaultCandidate = false)
        @Qualifier("reporting") RaftLockClient reportingLocks() {
            return RaftLockClient.builder()
                    .endpoints(TestNode.endpoint())
                    .clientName("second")
                    .build();
        }

        @Bean
        String injectedName(@Qualifier("reporting") RaftLockClient client) {
            return nameOf(client);
        }

        @Locked("first")
        String lockedName(RaftLockClient observer) {
            return observer.describe("first").orElseThrow().clientName();
        }
    }

    @Test
    void aSecondClientDoesNotReplaceTheStartersClient() {
        runner.withUserConfiguration(SecondClient.class)
                .withPropertyValues("raft-lock.client-name=first")
                .run(
                        context -> {
                            RaftLockClient second =
                                    context.getBean("reportingLocks", RaftLockClient.class);
                            assertThat(context.getBean("injectedName")).isEqualTo("second");
                            assertThat(context.getBean(SecondClient.class).lockedName(second))
                                    .isEqualTo("first");
                        });
    }

    @Test
    void theClientHasTheNameOfTheProgram() {
        runner.withPropertyValues("spring.application.name=billing")
                .run(
                        context ->
                                assertThat(nameOf(context.getBean(RaftLockClient.class)))
                                        .isEqualTo("billing"));
    }

    @Test
    void aNameForTheClientComesFirst() {
        runner.withPropertyValues("spring.application.name=billing", "raft-lock.client-name=b-1")
                .run(
                        context ->
                                assertThat(nameOf(context.getBean(RaftLockClient.class)))
                                        .isEqualTo("b-1"));
    }

    @Test
    void aCustomizerHasTheLastWord() {
        runner.withPropertyValues("raft-lock.client-name=b-1")
                .withBean(
                        RaftLockClientBuilderCustomizer.class,
                        () -> builder -> builder.clientName("mine"))
                .run(
                        context ->
                                assertThat(nameOf(context.getBean(RaftLockClient.class)))
                                        .isEqualTo("mine"));
    }

    @Test
    void theClientConnectsBeforeItsFirstCall() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            node.setSoTimeout(60_000);
            runner.withPropertyValues("raft-lock.endpoints=127.0.0.1:" + node.getLocalPort())
                    .run(
                            context -> {
                                node.accept().close();
                                assertThat(context.getBean(RaftLockClient.class).sessionState())
                                        .isEqualTo(SessionState.NONE);
                            });
        }
    }

    @Test
    void releasesNeedNotWait() {
        runner.withPropertyValues("raft-lock.async-release=true")
                .run(
                        context -> {
                            RaftLockClient client = context.getBean(RaftLockClient.class);
                            LockGrant grant = client.lock("async").acquire();
                            List<SessionState> afterwards = new ArrayList<>();
                            TestNode.stopUntil(
                                    () -> {
                                        grant.close();
                                        return afterwards.add(client.sessionState());
                                    });
                            // A release that waits would have ended with the session.
                            assertThat(afterwards).doesNotContain(SessionState.LOST);
                        });
    }

    @Test
    void aCachedLockIsHandedOffLocally() {
        runner.withPropertyValues(
                        "raft-lock.cache-for=1m",
                        "raft-lock.local-hand-off.max-turns=16",
                        "raft-lock.local-hand-off.max-time=50ms")
                .run(
                        context -> {
                            DistributedLock lock =
                                    context.getBean(RaftLockClient.class).lock("hot");
                            LockGrant first = lock.acquire();
                            CompletableFuture<LockGrant> second = lock.acquireAsync();
                            // It follows the acquire on the client's thread.
                            context.getBean(RaftLockClient.class).describe("hot");
                            first.release();
                            try (LockGrant next = second.join()) {
                                assertThat(next.token().logIndex())
                                        .isEqualTo(first.token().logIndex());
                            }
                        });
    }

    private static String nameOf(RaftLockClient client) {
        try (LockGrant grant = client.lock("who").acquire()) {
            return client.describe(grant.lockName()).map(LockInfo::clientName).orElseThrow();
        }
    }

    @Test
    void aProgramMayBringItsOwnClient() {
        RaftLockClient own = RaftLockClient.builder().endpoints(TestNode.endpoint()).build();
        runner.withBean("own", RaftLockClient.class, () -> own)
                .run(context -> assertThat(context.getBean(RaftLockClient.class)).isSameAs(own));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raft-lock.endpoints= | the client needs the address of at least one node",
                "raft-lock.endpoints=lock-1 | lock-1",
                "raft-lock.cluster=a:1 | neither a cluster name nor a cluster id",
                "raft-lock.session-ttl=1ms | sessionTtl must be from 0.5 s to 86400 s, but was 0.001 s",
                "raft-lock.session-ttl=soon | is not a valid duration",
                "raft-lock.when-unavailable=local | can only be set for individual acquires",
                "raft-lock.when-unavailable=panic | panic",
                "raft-lock.cache-for=-1s | cacheFor",
                "raft-lock.local-hand-off.max-turns=16 | set raft-lock.local-hand-off.max-time as well",
                "raft-lock.local-hand-off.max-time=1s | set raft-lock.local-hand-off.max-turns as well",
                "raft-lock.local-hand-off.max-turns=16 --raft-lock.local-hand-off.max-time=1s | set raft-lock.cache-for as well",
                "raft-lock.local-hand-off.max-turns=-1 | must not be negative",
                "raft-lock.local-hand-off.max-turns=16 --raft-lock.local-hand-off.max-time=-1s | maxTime of localHandOff must be positive",
                "raft-lock.tls.authority=no.pem | raft-lock.tls: no.pem does not exist",
                "raft-lock.tls.authority=classpath:no.pem | raft-lock.tls: classpath:no.pem does not exist",
                "raft-lock.tls.authority=file:no.pem | raft-lock.tls: no.pem does not exist",
                "raft-lock.tls.server-name=lock-1:7401 | raft-lock.tls.server-name",
                "raft-lock.tls.store=no.p12 | raft-lock.tls: no.p12 does not exist",
                "raft-lock.tls.certificate=billing.pem | but raft-lock.tls.key is not",
                "raft-lock.credentials.user=billing | but raft-lock.credentials.secret is not",
                "raft-lock.credentials.secret=never-shown | but raft-lock.credentials.user is not",
            })
    void aWrongValueEndsTheStartWithOneSentence(
            String property, String sentence, CapturedOutput output) {
        assertThatThrownBy(
                        () ->
                                new SpringApplicationBuilder(Program.class)
                                        .web(WebApplicationType.NONE)
                                        .properties(TestNode.property())
                                        .run(("--" + property).split(" ")))
                .isNotNull();

        assertThat(output)
                .contains("APPLICATION FAILED TO START", sentence)
                .doesNotContain("\tat ", "never-shown");
    }
}
