package io.raftlock.spring.boot;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/** Ensures that Spring calls methods with {@link Locked} through a proxy, or reports why not. */
@Configuration(proxyBeanMethods = false)
@Import(ProxyConfiguration.AutoProxies.class)
class ProxyConfiguration {

    @Bean(LockedBeanCheck.BEAN_NAME)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static LockedBeanCheck raftLockLockedBeanCheck(
            ConfigurableListableBeanFactory beanFactory, Environment environment) {
        return new LockedBeanCheck(beanFactory, new StartupErrors(environment));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CircularReferences.First raftLockCircularReferencesFirst(Environment environment) {
        return new CircularReferences.First(
                new CircularReferences(), new StartupErrors(environment));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CircularReferences.Last raftLockCircularReferencesLast(
            CircularReferences.First raftLockCircularReferencesFirst) {
        return new CircularReferences.Last(raftLockCircularReferencesFirst.references());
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
