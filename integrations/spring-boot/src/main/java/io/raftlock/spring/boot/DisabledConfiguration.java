package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Keeps methods with {@link Locked} from running unlocked while the starter is turned off. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "raft-lock.enabled", havingValue = "false")
@Import(ProxyConfiguration.class)
class DisabledConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static DefaultPointcutAdvisor raftLockDisabledAdvisor(
            ConfigurableBeanFactory beanFactory, Environment environment) {
        MethodInterceptor refusal =
                call -> {
                    throw new IllegalStateException(
                            "%s has @Locked and cannot run with raft-lock.enabled=false; enable the starter, or replace the bean"
                                    .formatted(
                                            ClassUtils.getQualifiedMethodName(call.getMethod())));
                };
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(new LockedMethods(beanFactory, environment), refusal);
        // Before a transaction or a retry begins, but after what Spring's own advice relies on.
        advisor.setOrder(Ordered.HIGHEST_PRECEDENCE + 2);
        return advisor;
    }
}
