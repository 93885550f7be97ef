package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application with {@code raft-lock.enabled=false}. */
class DisabledTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                    .withPropertyValues("raft-lock.enabled=false")
                    .withBean(Orders.class);

    static class Orders {
        @Locked("orders")
        void pay() {}

        String list() {
            return "orders";
        }
    }

    @Test
    void itStartsWithoutEndpointsAndHasNoClient() {
        runner.run(
                context -> {
                    assertThat(context).doesNotHaveBean(RaftLockClient.class);
                    assertThat(context.getBean(Orders.class).list()).isEqualTo("orders");
                });
    }

    @Test
    void aLockedMethodDoesNotRunUnlocked() {
        runner.run(
                context ->
                        assertThatThrownBy(context.getBean(Orders.class)::pay)
                                .isInstanceOf(IllegalStateException.class)
                                .hasMessageContaining("raft-lock.enabled=false"));
    }
}
