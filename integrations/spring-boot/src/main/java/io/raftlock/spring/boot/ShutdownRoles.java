package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.util.ClassUtils;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a context's singletons have to do with its clients, by name.
 *
 * @param users the beans that may need a client while they are destroyed
 * @param outliving the clients, and the beans that must stay until those have closed
 * @param lingering the locked beans that have nothing to destroy, and use an executor that may run
 *     jobs while it is destroyed. Each stays open for those jobs, until one of the beans that it is
 *     mapped to is destroyed
 */
record ShutdownRoles(
        List<String> clients,
        Set<String> users,
        Set<String> outliving,
        Map<String, Set<String>> lingering) {
    /** Matches the interfaces of JDBC, JPA, Redis, JMS, AMQP, R2DBC and Kafka. */
    private static final Pattern RESOURCE =
            Pattern.compile("DataSource|EntityManagerFactory|.*ConnectionFactory|ProducerFactory");

    /** Has the client injected, but takes no lock. */
    private static final String HEALTH_INDICATOR = "raftLockHealthIndicator";

    private static final Set<String> NOT_WAITING = Set.of("shutdown", "shutdownNow");

    static ShutdownRoles of(BeanGraph graph, Set<String> lockedBeans) {
        List<String> clients = graph.namesOf(RaftLockClient.class::equals);
        List<String> injected =
                clients.stream()
                        .flatMap(graph::dependentsOf)
                        .filter(name -> !HEALTH_INDICATOR.equals(name))
                        .toList();

        List<String> needed = new ArrayList<>(clients);
        needed.addAll(graph.namesOf(RaftLockClientBuilderCustomizer.class::isAssignableFrom));
        // Only the closing client waits for the locks that a program takes without @Locked.
        needed.addAll(graph.namesOf(ShutdownRoles::isResource));
        Set<String> outliving = graph.withDependencies(needed);

        Set<String> users = new HashSet<>(graph.withDependents(injected));
        users.addAll(graph.withDependents(lockedBeans));
        users.removeIf(name -> graph.destroyMethodsOf(name).isEmpty());
        List<String> draining =
                graph.namesOf(ShutdownRoles::isOtherExecutor).stream()
                        .filter(name -> !NOT_WAITING.containsAll(graph.destroyMethodsOf(name)))
                        .toList();
        users.addAll(draining);
        users.removeAll(outliving);
        return new ShutdownRoles(
                clients, users, outliving, findLingering(graph, lockedBeans, draining));
    }

    private static Map<String, Set<String>> findLingering(
            BeanGraph graph, Set<String> lockedBeans, List<String> draining) {
        Map<String, Set<String>> lingering = new HashMap<>();
        for (String name : graph.withDependents(draining)) {
            if (lockedBeans.contains(name)
                    && graph.singletons().containsKey(name)
                    && graph.destroyMethodsOf(name).isEmpty()) {
                Set<String> needed = graph.withDependencies(List.of(name));
                needed.removeIf(
                        bean -> draining.contains(bean) || graph.destroyMethodsOf(bean).isEmpty());
                lingering.put(name, needed);
            }
        }
        return lingering;
    }

    /** Its destroy method may wait for jobs, and there is no telling whether it has any. */
    private static boolean isOtherExecutor(Class<?> type) {
        return Executor.class.isAssignableFrom(type) && !AwaitedExecutor.supports(type);
    }

    private static boolean isResource(Class<?> type) {
        return ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                .anyMatch(ShutdownRoles::isResourceInterface);
    }

    private static boolean isResourceInterface(Class<?> type) {
        return RESOURCE.matcher(ClassUtils.getShortName(type)).matches()
                || Stream.of(type.getInterfaces()).anyMatch(ShutdownRoles::isResourceInterface);
    }
}
