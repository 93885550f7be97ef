package io.raftlock.spring.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftlock.client.RaftLockClient;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Auto-configuration of the client, and of methods with {@link Locked}. */
@AutoConfiguration
@EnableConfigurationProperties(RaftLockProperties.class)
@Import(LockedConfiguration.class)
public class RaftLockAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RaftLockClient raftLockClient(
            RaftLockProperties properties,
            Environment environment,
            ObjectProvider<RaftLockClientBuilderCustomizer> customizers) {
        RaftLockClient.Builder builder = RaftLockClient.builder();
        properties.applyTo(builder, environment.getProperty("spring.application.name", ""));
        customizers.orderedStream().forEach(each -> each.customize(builder));
        try {
            return builder.build();
        } catch (IllegalArgumentException unusableFile) {
            throw new InvalidSecurityException(
                    "raft-lock.tls: " + unusableFile.getMessage(), unusableFile);
        } catch (IllegalStateException noEndpoints) {
            throw RaftLockProperties.invalid(
                    "endpoints",
                    properties.endpoints(),
                    "the client needs the address of at least one node, such as lock-1:7401");
        }
    }

    @Bean
    @ConditionalOnSingleCandidate(RaftLockClient.class)
    ClientShutdown raftLockClientShutdown(RaftLockClient client, ApplicationContext context) {
        return new ClientShutdown(client, context);
    }

    /** Adds the client's meters to the program's registry. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        RaftLockClientBuilderCustomizer raftLockMetrics(ObjectProvider<MeterRegistry> registry) {
            return builder -> registry.ifUnique(builder::meterRegistry);
        }
    }
}
