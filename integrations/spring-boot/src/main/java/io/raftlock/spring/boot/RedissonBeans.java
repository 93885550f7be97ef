package io.raftlock.spring.boot;

import io.raftlock.redisson.LockStage;
import io.raftlock.redisson.RedissonLocks;

import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Wraps each bean that is a Redisson client, for all but Redisson's own classes. */
final class RedissonBeans implements DestructionAwareBeanPostProcessor, SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final LockStage stage;
    private final Map<String, RedissonClient> wrappers = new ConcurrentHashMap<>();

    RedissonBeans(ConfigurableListableBeanFactory beans, LockStage stage) {
        this.beans = beans;
        this.stage = stage;
    }

    /**
     * Redisson's connection factory casts its client, and its other beans lock only to protect data
     * on Redis.
     */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!wrappers.isEmpty()) {
            ReflectionUtils.doWithFields(
                    bean.getClass(),
                    field -> {
                        ReflectionUtils.makeAccessible(field);
                        if (field.get(bean) instanceof RedissonClient client) {
                            field.set(bean, RedissonLocks.unwrap(client));
                        }
                    },
                    field ->
                            field.getType() == RedissonClient.class
                                    && !Modifier.isStatic(field.getModifiers())
                                    && field.getDeclaringClass()
                                            .getName()
                                            .startsWith("org.redisson."));
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (stage == LockStage.OLD || !(bean instanceof RedissonClient redis) || isWrapped(redis)) {
            return bean;
        }
        RedissonClient wrapper =
                beans.getBean(ClientFactory.class)
                        .build(locks -> RedissonLocks.wrap(redis, locks, stage));
        wrappers.put(name, wrapper);
        return wrapper;
    }

    @SuppressWarnings("ReferenceEquality") // a wrapper equals its client
    private static boolean isWrapped(RedissonClient client) {
        return RedissonLocks.unwrap(client) != client;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Map<String, RedissonClient> clients =
                beans.getBeansOfType(RedissonClient.class, false, true);
        if (clients.isEmpty()) {
            throw new StartupException(
                    RedissonConfiguration.STAGE + " is set, but no bean is a RedissonClient.",
                    "Remove the property, and pass a client that you create yourself to RedissonLocks.wrap.");
        }
        clients.forEach(
                (name, client) -> {
                    if (stage != LockStage.OLD && !isWrapped(client)) {
                        throw new StartupException(
                                "The locks of the bean \"%s\" would stay on Redis, because it was created before Spring could wrap it."
                                        .formatted(name),
                                "Inject it with @Lazy where a post-processor needs it.");
                    }
                });
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof RedissonClient;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        RedissonClient wrapper = wrappers.remove(name);
        if (wrapper != null) {
            RedissonLocks.closeLocks(wrapper);
        }
    }
}
