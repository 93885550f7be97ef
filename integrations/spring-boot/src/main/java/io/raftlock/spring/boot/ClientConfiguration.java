package io.raftlock.spring.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.raftlock.client.RaftLockClient;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/** The client and the support for {@link Locked}, unless the starter is turned off. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "raft-lock.enabled", matchIfMissing = true)
@EnableConfigurationProperties(RaftLockProperties.class)
@Import(LockedConfiguration.class)
class ClientConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static UnknownProperties raftLockUnknownProperties(ConfigurableEnvironment environment) {
        return new UnknownProperties(environment);
    }

    @Bean
    ClientFactory raftLockClientFactory(
            RaftLockProperties properties,
            Environment environment,
            ResourceLoader resources,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<RaftLockClientBuilderCustomizer> customizers) {
        return new ClientFactory(properties, environment, resources, bundles, customizers);
    }

    @Bean
    @ConditionalOnMissingBean
    RaftLockClient raftLockClient(ClientFactory factory) {
        RaftLockClient client = factory.build(RaftLockClient.Builder::build);
        EarlyConnection.start(client);
        return client;
    }

    @Bean
    ClientShutdown raftLockClientShutdown(
            ConfigurableApplicationContext context,
            RunningCalls runningCalls,
            ObjectProvider<RaftLockClient> client) {
        // With lazy initialization too, the client checks its settings and connects at startup.
        client.ifUnique(created -> {});
        return new ClientShutdown(context, runningCalls);
    }

    @Bean(UnboundedWaitWarning.BEAN_NAME)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @ConditionalOnWebApplication
    static UnboundedWaitWarning raftLockUnboundedWaitWarning() {
        return new UnboundedWaitWarning();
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

    /** Adds waits for locks to the application's traces. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObservationRegistry.class)
    static class Tracing {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        RaftLockClientBuilderCustomizer raftLockTracing(
                ObjectProvider<ObservationRegistry> registry) {
            return builder -> registry.ifUnique(builder::observationRegistry);
        }
    }
}
