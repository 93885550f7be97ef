package io.raftlock.spring.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftlock.client.RaftLockClient;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Auto-configuration of the client, and of methods with {@link Locked}. */
@AutoConfiguration
@EnableConfigurationProperties(RaftLockProperties.class)
@Import(RaftLockAutoConfiguration.AutoProxies.class)
public class RaftLockAutoConfiguration {

    /** Outside of {@code @Transactional} and {@code @Cacheable}, which have the lowest. */
    private static final int LOCKED_PRECEDENCE = Ordered.LOWEST_PRECEDENCE - 1000;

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

    /** Made before most other beans, so it must not need any of them. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DefaultPointcutAdvisor raftLockLockedAdvisor(ConfigurableBeanFactory beanFactory) {
        LockedMethods methods = new LockedMethods(beanFactory);
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(
                        methods,
                        new LockedInterceptor(
                                methods, beanFactory.getBeanProvider(RaftLockClient.class)));
        advisor.setOrder(LOCKED_PRECEDENCE);
        return advisor;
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

    /** Makes sure that advisors are applied, also with {@code spring.aop.auto=false}. */
    static class AutoProxies implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(
                AnnotationMetadata importing, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }
}
