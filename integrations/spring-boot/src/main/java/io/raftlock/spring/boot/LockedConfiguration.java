package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

import java.util.Objects;

/** The advice that runs methods with {@link Locked} under their locks. */
@Configuration(proxyBeanMethods = false)
@Import(LockedConfiguration.AutoProxies.class)
class LockedConfiguration {

    /** Outside of {@code @Transactional} and {@code @Cacheable}, which have the lowest. */
    private static final int DEFAULT_ORDER = Ordered.LOWEST_PRECEDENCE - 1000;

    /** Made before most other beans, so it must not need any of them. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DefaultPointcutAdvisor raftLockLockedAdvisor(
            ConfigurableBeanFactory beanFactory, Environment environment) {
        LockedProperties properties = LockedProperties.of(environment);
        LockedMethods methods = new LockedMethods(beanFactory, properties);
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(
                        methods,
                        new LockedInterceptor(
                                methods,
                                beanFactory.getBeanProvider(RaftLockClient.class),
                                properties.freshPersistenceContext()));
        advisor.setOrder(Objects.requireNonNullElse(properties.order(), DEFAULT_ORDER));
        return advisor;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor raftLockAdviceChains(Environment environment) {
        return new AdviceChains(LockedProperties.of(environment).order() == null);
    }

    /** What needs spring-tx. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.transaction.TransactionExecutionListener")
    static class Transactions {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static CommitCheck.Installer raftLockCommitCheck() {
            return new CommitCheck.Installer();
        }
    }

    /** What needs MyBatis. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = MyBatisSessions.HOLDER)
    static class MyBatis {
        /** Its order does not matter, because a thread reads nothing while it waits for a lock. */
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static DefaultPointcutAdvisor raftLockMyBatisAdvisor(
                @Qualifier("raftLockLockedAdvisor") DefaultPointcutAdvisor locked) {
            MethodBeforeAdvice clear = (method, arguments, target) -> MyBatisSessions.clearCaches();
            return new DefaultPointcutAdvisor(locked.getPointcut(), clear);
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
