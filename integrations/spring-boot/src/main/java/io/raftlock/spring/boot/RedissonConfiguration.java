package io.raftlock.spring.boot;

import io.raftlock.redisson.LockStage;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

import java.util.stream.Stream;

/** Moves the locks of the application's Redisson clients, if a stage is set. */
@Configuration(proxyBeanMethods = false)
@Conditional(RedissonConfiguration.HasStage.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
class RedissonConfiguration {
    static final String STAGE = "raft-lock.redisson.stage";

    /** Matches any value, so that a wrong one is reported. */
    static final class HasStage implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return context.getEnvironment().containsProperty(STAGE);
        }
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor raftLockRedissonWrapper(
            ConfigurableListableBeanFactory beans, Environment environment) {
        String text = environment.getProperty(STAGE, "").strip();
        LockStage stage =
                Stream.of(LockStage.values())
                        .filter(each -> each.name().equalsIgnoreCase(text))
                        .findAny()
                        .orElseThrow(
                                () ->
                                        RaftLockProperties.invalid(
                                                "redisson.stage",
                                                text,
                                                "it must be old, both or new"));
        if (!ClassUtils.isPresent("org.redisson.api.RedissonClient", beans.getBeanClassLoader())) {
            throw new StartupException(
                    STAGE + " is set, but the application has no Redisson.",
                    "Remove the property.");
        }
        if (stage != LockStage.OLD
                && beans.getBeanNamesForType(ClientFactory.class, true, false).length == 0) {
            throw new StartupException(
                    "%s is %s, but raft-lock.enabled is false.".formatted(STAGE, text),
                    "Enable the starter, or set the stage to old where locks may stay on Redis.");
        }
        return new RedissonBeans(beans, stage);
    }
}
