package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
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

    private static final String BODY_ADVISOR = "raftLockBodyAdvisor";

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
                                StartupErrors.isStrict(environment)));
        advisor.setOrder(Objects.requireNonNullElse(properties.order(), DEFAULT_ORDER));
        return advisor;
    }

    @Bean(BODY_ADVISOR)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DefaultPointcutAdvisor raftLockBodyAdvisor(
            @Qualifier("raftLockLockedAdvisor") DefaultPointcutAdvisor locked) {
        MethodInterceptor advice = LockedCall::aroundBody;
        return new DefaultPointcutAdvisor(locked.getPointcut(), advice);
    }

    /**
     * Puts that advisor inside transactions. Both have the lowest precedence, and among equals the
     * last one to be registered is the innermost.
     */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanFactoryPostProcessor raftLockBodyAdvisorOrder() {
        return beanFactory -> {
            BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beanFactory;
            BeanDefinition advisor = registry.getBeanDefinition(BODY_ADVISOR);
            registry.removeBeanDefinition(BODY_ADVISOR);
            registry.registerBeanDefinition(BODY_ADVISOR, advisor);
        };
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
}
