package io.raftlock.test;

import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * Starts the cluster of a test class when a parameter first needs it. Tests that run in parallel
 * share it. A test that Spring runs gets the cluster of its application context instead.
 */
final class RaftLockExtension
        implements ParameterResolver,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback {
    private static final Namespace NAMESPACE = Namespace.create(RaftLockExtension.class);

    /** By name, since Spring is optional. */
    private static final String SPRING_EXTENSION =
            "org.springframework.test.context.junit.jupiter.SpringExtension";

    /** The tests that are running in this JVM. Guarded by itself. */
    private static final Set<ExtensionContext> RUNNING = new HashSet<>();

    /** The clients that were made for one test, or for all tests of a class. */
    private static final class Clients extends ConcurrentLinkedQueue<RaftLockClient> {}

    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        boolean isSupported =
                type == RaftLockClient.class
                        || TestCluster.class.isAssignableFrom(type)
                        || (type == String.class && parameter.isAnnotated(Endpoints.class));
        return isSupported
                && !(isSpringTest(context) && SpringClusters.isAutowired(parameter, context));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestCluster cluster = cluster(context);
        Class<?> type = parameter.getParameter().getType();
        if (type == RaftLockClient.class) {
            RaftLockClient client = cluster.newClient();
            store(context)
                    .getOrComputeIfAbsent(
                            context.getUniqueId(), test -> new Clients(), Clients.class)
                    .add(client);
            return client;
        }
        if (type == String.class) {
            return cluster.endpoints();
        }
        if (!type.isInstance(cluster)) {
            throw new ParameterResolutionException(
                    "the cluster of this class is a %s: for a different kind, use @RaftLockTest(%s.class)"
                            .formatted(cluster.getClass().getSimpleName(), type.getSimpleName()));
        }
        return cluster;
    }

    private static TestCluster cluster(ExtensionContext context) {
        ExtensionContext owner = owner(context);
        return store(owner)
                .getOrComputeIfAbsent(
                        owner.getRequiredTestClass(), testClass -> open(owner), ClusterLease.class)
                .cluster();
    }

    /**
     * Returns the context of the class that the cluster belongs to: the innermost one that has the
     * annotation or, with Spring, the test's own, which may have its own application context.
     */
    private static ExtensionContext owner(ExtensionContext context) {
        boolean isClass = context.getElement().filter(Class.class::isInstance).isPresent();
        return AnnotationSupport.isAnnotated(context.getElement(), RaftLockTest.class)
                        || (isClass && isSpringTest(context))
                ? context
                : owner(context.getParent().orElseThrow());
    }

    private static boolean isSpringTest(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class)
                        .stream()
                        .flatMap(extendWith -> Stream.of(extendWith.value()))
                        .anyMatch(extension -> extension.getName().equals(SPRING_EXTENSION))
                || context.getParent().filter(RaftLockExtension::isSpringTest).isPresent();
    }

    private static ClusterLease open(ExtensionContext owner) {
        Class<?> testClass = owner.getRequiredTestClass();
        if (isSpringTest(owner)) {
            return SpringClusters.lease(testClass);
        }
        RaftLockTest annotation =
                AnnotationSupport.findAnnotation(testClass, RaftLockTest.class).orElseThrow();
        TestCluster cluster = TestCluster.start(annotation.value());
        return new ClusterLease(cluster, cluster::close);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        synchronized (RUNNING) {
            raiseTokens(context);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        synchronized (RUNNING) {
            raiseTokens(context);
            RUNNING.add(context);
        }
    }

    /**
     * A cluster that is used again after a newer one, like that of a cached application context,
     * would issue tokens that a shared database rejects. Raising them restarts a real node, so it
     * is not done while tests run in parallel, which cannot share fences anyway.
     */
    private static void raiseTokens(ExtensionContext context) {
        if (RUNNING.isEmpty()) {
            findCluster(owner(context)).ifPresent(TestCluster::raiseTokensIfOvertaken);
        }
    }

    private static Optional<TestCluster> findCluster(ExtensionContext owner) {
        Class<?> testClass = owner.getRequiredTestClass();
        return isSpringTest(owner)
                ? SpringClusters.find(testClass)
                : Optional.ofNullable(store(owner).get(testClass, ClusterLease.class))
                        .map(ClusterLease::cluster);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        synchronized (RUNNING) {
            RUNNING.remove(context);
        }
        // A nested test can have disturbed the cluster of an enclosing class.
        for (ExtensionContext each = context;
                each.getTestClass().isPresent();
                each = each.getParent().orElseThrow()) {
            ClusterLease used = store(each).get(each.getRequiredTestClass(), ClusterLease.class);
            if (used != null) {
                used.cluster().recover();
            }
            if (AnnotationSupport.isAnnotated(each.getElement(), RaftLockTest.class)) {
                break;
            }
        }
        closeClients(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        closeClients(context);
        ClusterLease own =
                store(context).remove(context.getRequiredTestClass(), ClusterLease.class);
        if (own != null) {
            own.release().run();
        }
    }

    private static void closeClients(ExtensionContext context) {
        Clients clients = store(context).remove(context.getUniqueId(), Clients.class);
        if (clients != null) {
            clients.forEach(client -> client.close(Duration.ZERO));
        }
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(NAMESPACE);
    }
}
