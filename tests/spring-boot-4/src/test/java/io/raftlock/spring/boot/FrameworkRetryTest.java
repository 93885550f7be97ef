package io.raftlock.spring.boot;

import org.springframework.test.annotation.DirtiesContext;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockLostException;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import java.util.ArrayList;
import java.util.List;

/** The order of Spring Framework's own retries and the lock. */
@DirtiesContext
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
class FrameworkRetryTest {
    private final List<FencingToken> tokens = new ArrayList<>();

    @Autowired private Attempts attempts;

    @DynamicPropertySource
    static void findNode(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
    }

    static class Attempts {
        @Retryable(delay = 1)
        @Locked("attempts")
        public void retried(Runnable work) {
            work.run();
        }
    }

    @Configuration
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    @EnableResilientMethods
    @Import(Attempts.class)
    static class Application {}

    @Test
    void eachAttemptAcquiresTheLock() {
        attempts.retried(
                () -> {
                    tokens.add(LockedToken.current());
                    if (tokens.size() == 1) {
                        throw new ArithmeticException();
                    }
                });

        assertThat(tokens).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aMethodThatHasSucceededIsNotRepeatedAfterALoss() {
        Runnable work =
                () -> {
                    tokens.add(LockedToken.current());
                    Lease.current().expire();
                };

        assertThatThrownBy(() -> attempts.retried(work)).isInstanceOf(LockLostException.class);

        assertThat(tokens).hasSize(1);
    }
}
