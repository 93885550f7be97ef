package io.raftlock.spring.boot;

import io.raftlock.embedded.EmbeddedNode;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of a node inside the application. The client's customizer depends on the node,
 * so the node starts before the client and is closed after it.
 */
@AutoConfiguration(before = RaftLockAutoConfiguration.class)
@ConditionalOnProperty(
        name = {"raft-lock.enabled", "raft-lock.embedded.enabled"},
        matchIfMissing = true)
class EmbeddedNodeAutoConfiguration {

    /** A member of a cluster that the instances of the application form. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EmbeddedNode.class)
    @ConditionalOnProperty("raft-lock.embedded.node-id")
    @EnableConfigurationProperties(EmbeddedNodeProperties.class)
    static class Member {
        @Bean
        NodeInProgram raftLockEmbeddedNode(
                EmbeddedNodeProperties properties, ApplicationEventPublisher events) {
            properties.requireComplete();
            return new NodeInProgram(properties, events);
        }

        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        RaftLockClientBuilderCustomizer raftLockEmbeddedEndpoints(
                EmbeddedNodeProperties properties, NodeInProgram node) {
            return builder -> builder.endpoints(properties.endpoints());
        }
    }

    /** A cluster of one node, for development. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EmbeddedNode.class)
    @ConditionalOnProperty(name = TemporaryNode.PROPERTY, havingValue = "true")
    @EnableConfigurationProperties(EmbeddedNodeProperties.class)
    static class Temporary {
        @Bean
        TemporaryNode raftLockTemporaryNode(
                EmbeddedNodeProperties properties, Environment environment) {
            return new TemporaryNode(properties, environment);
        }

        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        RaftLockClientBuilderCustomizer raftLockTemporaryEndpoints(TemporaryNode node) {
            return builder -> builder.endpoints(node.endpoints()).cluster("");
        }
    }

    /** Fails the start before the client can complain that it has no endpoints. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("io.raftlock.embedded.EmbeddedNode")
    @ConditionalOnProperty(name = TemporaryNode.PROPERTY, havingValue = "true")
    static class MissingDependency {
        @Bean
        RaftLockClientBuilderCustomizer raftLockTemporaryEndpoints() {
            throw RaftLockProperties.invalid(
                    "embedded.temporary",
                    true,
                    "a temporary node requires io.raftlock:raft-lock-embedded: add that dependency");
        }
    }
}
