package io.raftlock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.test.TestCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Registries of two programs that use one cluster, with the tests for every version. */
abstract class TwoRegistries {
    static final Duration SHORT = Duration.ofSeconds(2);

    static TestCluster cluster;
    static RaftLockClient here;
    static RaftLockClient there;

    final RaftLockRegistry registry = new RaftLockRegistry(here, "test/");
    final RaftLockRegistry elsewhere = new RaftLockRegistry(there, "test/");
    String key;

    @BeforeAll
    static void startCluster() {
        cluster = new TestCluster();
        here = cluster.newClient();
        there = cluster.newClient();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    void nameTheKeyAfterTheTest(TestInfo test) {
        key = test.getDisplayName();
    }

    @Test
    void tasksRunOneAtATime() throws Exception {
        registry.executeLocked(
                key,
                () ->
                        assertThatThrownBy(() -> elsewhere.executeLocked(key, SHORT, () -> "never"))
                                .isInstanceOf(TimeoutException.class));
        assertThat(elsewhere.<String, Exception>executeLocked(key, () -> "now")).isEqualTo("now");
    }
}
