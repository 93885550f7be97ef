package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.test.Endpoints;
import io.raftlock.test.InMemoryCluster;
import io.raftlock.test.RaftLockTest;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.TestPropertySource;

@SpringBootTest(
        classes = RaftLockTestWiringTest.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        // Would fail the start beside raft-lock.endpoints, if it counted.
        properties = "raft-lock.embedded.temporary=true")
@RaftLockTest(InMemoryCluster.class)
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class RaftLockTestWiringTest {
    private static String outerEndpoints;
    private static RaftLockClient cachedClient;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({EmbeddedNodeAutoConfiguration.class, RaftLockAutoConfiguration.class})
    static class Application {}

    @BeforeAll
    static void remember(@Endpoints String endpoints) {
        outerEndpoints = endpoints;
    }

    private static void assertSameCluster(RaftLockClient own, RaftLockClient other) {
        assertThat(other).isNotSameAs(own);
        try (LockGrant grant = other.lock("invoices").acquire()) {
            assertThat(own.describe("invoices")).isPresent();
        }
    }

    @Test
    void theApplicationUsesTheClusterOfTheTest(
            @Autowired RaftLockClient own, RaftLockClient other) {
        assertSameCluster(own, other);
    }

    @Nested
    @Order(1)
    @TestPropertySource(properties = "raft-lock.client-name=another")
    class AnotherContext {
        @Test
        void hasAClusterOfItsOwn(
                @Autowired RaftLockClient own, RaftLockClient other, @Endpoints String endpoints) {
            assertThat(endpoints).isNotEqualTo(outerEndpoints);
            cachedClient = own;
            assertSameCluster(own, other);
        }
    }

    @Nested
    @Order(3)
    @TestPropertySource(properties = "raft-lock.client-name=another")
    class TheCachedContext {
        @Test
        void stillHasItsCluster(@Autowired RaftLockClient own, RaftLockClient other) {
            assertThat(own).isSameAs(cachedClient);
            assertSameCluster(own, other);
        }
    }

    @Nested
    @Order(4)
    @TestPropertySource(properties = "spring.config.import=classpath:production.properties")
    class AnApplicationWithProductionSettings {
        @Test
        void needsNoneOfItsSecrets(@Autowired RaftLockClient own, RaftLockClient other) {
            assertSameCluster(own, other);
        }

        @Nested
        @TestPropertySource(properties = "raft-lock.credentials.secret=of-the-test")
        class WithASecretOfTheTest {
            @Test
            void keepsItsUser(@Autowired RaftLockProperties properties) {
                assertThat(properties.credentials().user()).isEqualTo("billing");
            }
        }
    }

    @Nested
    @Order(2)
    @TestPropertySource(properties = "raft-lock.endpoints=127.0.0.1:1")
    class APropertyOfTheTest {
        @Test
        void takesPrecedence(@Value("${raft-lock.endpoints}") String endpoints) {
            assertThat(endpoints).isEqualTo("127.0.0.1:1");
        }
    }
}
