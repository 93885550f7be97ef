package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/** The health of the cluster, for Spring Boot 3. */
@AutoConfiguration(after = {EmbeddedNodeAutoConfiguration.class, RaftLockAutoConfiguration.class})
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("raft-lock")
@ConditionalOnProperty(name = "raft-lock.enabled", matchIfMissing = true)
@ConditionalOnSingleCandidate(RaftLockClient.class)
class Boot3HealthAutoConfiguration {

    @Bean
    HealthIndicator raftLockHealthIndicator(
            RaftLockClient client, ObjectProvider<NodeInProgram> node) {
        return new AbstractHealthIndicator(ClusterHealth.FAILURE) {
            @Override
            protected void doHealthCheck(Health.Builder health) {
                ClusterHealth.check(client, node, health::withDetail);
                health.up();
            }
        };
    }

    /** For a readiness probe, so that a rolling restart waits for each node. */
    @Bean
    @ConditionalOnBean(NodeInProgram.class)
    @ConditionalOnProperty("management.health.raft-lock-node.enabled")
    HealthIndicator raftLockNodeHealthIndicator(NodeInProgram node) {
        return () ->
                (node.isServing() ? Health.up() : Health.outOfService())
                        .withDetail("node", node.status())
                        .build();
    }
}
