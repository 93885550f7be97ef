package io.raftlock.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.embedded.EmbeddedNode;

import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

import java.time.Duration;

/** All these clusters write to one resource, which accepts only rising tokens. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class RisingTokensIT {
    private static long fence;

    private static void write(RaftLockClient client) {
        for (int i = 0; i < 3; i++) {
            try (LockGrant grant =
                    client.lock("orders/42").tryAcquire(Duration.ZERO).orElseThrow()) {
                assertThat(grant.token().value()).isGreaterThan(fence);
                fence = grant.token().value();
            }
        }
    }

    private static void writeThrough(Class<? extends TestCluster> type) {
        try (TestCluster cluster = TestCluster.start(type)) {
            write(cluster.newClient());
        }
    }

    @Test
    void eachClusterIssuesHigherTokensThanThoseBefore() {
        writeThrough(InMemoryCluster.class);
        writeThrough(InMemoryCluster.class);
        writeThrough(TestCluster.class);
        try (EmbeddedNode node = EmbeddedNode.builder().temporary().start();
                RaftLockClient client =
                        RaftLockClient.builder().endpoints(node.endpoints()).build()) {
            write(client);
        }
        writeThrough(TestCluster.class);
        writeThrough(InMemoryCluster.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {TestCluster.class, InMemoryCluster.class})
    void aRestartRaisesTheTokensAndKeepsTheLocks(Class<? extends TestCluster> type) {
        try (TestCluster cluster = TestCluster.start(type)) {
            RaftLockClient client = cluster.newClient();
            LockGrant kept = client.lock("kept").acquire();
            for (int i = 0; i < 2; i++) {
                writeThrough(InMemoryCluster.class);
                cluster.restart();
                write(client);
            }
            assertThat(client.describe("kept").orElseThrow().token()).isEqualTo(kept.token());
        }
    }

    @Configuration
    static class Application {
        @Bean
        RaftLockClient locks(@Value("${raft-lock.endpoints}") String endpoints) {
            return RaftLockClient.builder().endpoints(endpoints).build();
        }
    }

    @SpringJUnitConfig(Application.class)
    @RaftLockTest
    abstract static class WithSpring {
        @Test
        void theApplicationWrites(@Autowired RaftLockClient client) {
            write(client);
        }
    }

    @Nested
    @Order(1)
    class InAContext extends WithSpring {}

    @Nested
    @Order(2)
    @RaftLockTest(InMemoryCluster.class)
    @TestPropertySource(properties = "discounts=on")
    class InAnotherContext extends WithSpring {}

    @Nested
    @Order(3)
    class InTheFirstContextAgain extends WithSpring {}

    @Nested
    @Order(4)
    @RaftLockTest(InMemoryCluster.class)
    @TestPropertySource(properties = "discounts=on")
    class InTheOtherContextAgain extends WithSpring {}
}
