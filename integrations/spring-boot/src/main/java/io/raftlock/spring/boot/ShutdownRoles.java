package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Sorts a context's singletons into the clients, the users that must end before them, and the
 * resources that must stay open for lock holders.
 */
final class ShutdownRoles {
    /** Matches the interfaces of JDBC, JPA, Redis, JMS, AMQP, R2DBC and Kafka. */
    private static final Pattern RESOURCE =
            Pattern.compile("DataSource|EntityManagerFactory|.*ConnectionFactory|ProducerFactory");

    private final ConfigurableListableBeanFactory beanFactory;

    /** In the order of their creation. */
    private final Map<String, Object> singletons = new LinkedHashMap<>();

    ShutdownRoles(ConfigurableListableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
        for (String name : beanFactory.getSingletonNames()) {
            Object bean = beanFactory.getSingleton(name);
            if (bean != null) {
                singletons.put(name, bean);
            }
        }
    }

    List<RaftLockClient> clients() {
        return clientNames().stream()
                .map(name -> beanFactory.getBean(name, RaftLockClient.class))
                .toList();
    }

    private List<String> clientNames() {
        return singletons.keySet().stream()
                .filter(name -> typeOf(name) == RaftLockClient.class)
                .toList();
    }

    /**
     * Returns the beans that have a client or locked methods, or run other beans' work, in the
     * order in which Spring would destroy them. Spring first destroys whatever depends on a bean,
     * so this leaves out those that a resource depends on.
     */
    List<String> users() {
        Set<String> injected = new HashSet<>();
        clientNames()
                .forEach(name -> Collections.addAll(injected, beanFactory.getDependentBeans(name)));
        List<String> users = new ArrayList<>();
        singletons.forEach(
                (name, bean) -> {
                    if (injected.contains(name)
                            || LockedProxies.interceptsLocked(bean)
                            || Executor.class.isAssignableFrom(typeOf(name))
                            || bean instanceof TaskScheduler) {
                        users.add(name);
                    }
                });
        users.removeAll(resourcesAndTheirDependencies());
        Collections.reverse(users);
        return users;
    }

    /** Whether Spring stops a resource before it destroys any bean, as it does with Lettuce's. */
    boolean hasLifecycleResource() {
        return singletons.keySet().stream()
                .anyMatch(name -> singletons.get(name) instanceof Lifecycle && isResource(name));
    }

    private Set<String> resourcesAndTheirDependencies() {
        Deque<String> pending = new ArrayDeque<>(clientNames());
        singletons.forEach(
                (name, bean) -> {
                    if (bean instanceof RaftLockClientBuilderCustomizer || isResource(name)) {
                        pending.add(name);
                    }
                });
        Set<String> found = new HashSet<>();
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (found.add(name)) {
                Collections.addAll(pending, beanFactory.getDependenciesForBean(name));
            }
        }
        return found;
    }

    private boolean isResource(String name) {
        return ClassUtils.getAllInterfacesForClassAsSet(typeOf(name)).stream()
                .anyMatch(ShutdownRoles::isResourceInterface);
    }

    private static boolean isResourceInterface(Class<?> type) {
        return RESOURCE.matcher(ClassUtils.getShortName(type)).matches()
                || List.of(type.getInterfaces()).stream()
                        .anyMatch(ShutdownRoles::isResourceInterface);
    }

    private Class<?> typeOf(String name) {
        Object bean = singletons.get(name);
        Class<?> type =
                bean instanceof FactoryBean<?>
                        ? beanFactory.getType(name, /* allowFactoryBeanInit= */ false)
                        : bean == null ? null : bean.getClass();
        return type == null ? Object.class : type;
    }
}
