package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

import java.util.Objects;

/** The advice that runs methods with {@link Locked} under their locks. */
@Configuration(proxyBeanMethods = false)
@Import(ProxyConfiguration.class)
class LockedConfiguration {

    /** Outside of {@code @Transactional} and {@code @Cacheable}, which have the lowest. */
    private static final int DEFAULT_ORDER = Ordered.LOWEST_PRECEDENCE - 1000;

    @Bean(RunningCalls.BEAN_NAME)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static RunningCalls raftLockRunningCalls() {
        return new RunningCalls();
    }

    /** Made before most other beans, so it must not need any of them. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DefaultPointcutAdvisor raftLockLockedAdvisor(
            ConfigurableBeanFactory beanFactory,
            Environment environment,
            RunningCalls runningCalls) {
        LockedProperties properties = LockedProperties.of(environment);
        LockedMethods methods = new LockedMethods(beanFactory, environment);
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(
                        methods,
                        new LockedInterceptor(
                                methods,
                                beanFactory.getBeanProvider(RaftLockClient.class),
                                runningCalls,
                                properties.freshPersistenceContext()));
        advisor.setOrder(Objects.requireNonNullElse(properties.order(), DEFAULT_ORDER));
        return advisor;
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor raftLockAdviceChains(
            Environment environment, RunningCalls runningCalls) {
        return new AdviceChains(LockedProperties.of(environment).order() == null, runningCalls);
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
}
