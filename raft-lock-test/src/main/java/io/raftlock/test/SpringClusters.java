package io.raftlock.test;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.test.context.BootstrapUtils;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.util.ClassUtils;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The clusters of tests that Spring runs: one for each application context, so that the jobs and
 * leaders of a cached context take no locks from the tests of another. A cluster is found by the
 * key of Spring's context cache, because a test may need it before its context is loaded. For use
 * by any thread.
 */
final class SpringClusters {
    private static final Map<Class<?>, MergedContextConfiguration> KEYS = new HashMap<>();
    private static final Map<MergedContextConfiguration, Shared> CLUSTERS = new HashMap<>();

    private static final class Shared {
        final TestCluster cluster;
        int leases;

        Shared(TestCluster cluster) {
            this.cluster = cluster;
        }
    }

    private SpringClusters() {}

    /** Returns the annotation of a test class, or else of the innermost class it is nested in. */
    static @Nullable RaftLockTest annotation(Class<?> testClass) {
        RaftLockTest own =
                AnnotatedElementUtils.findMergedAnnotation(testClass, RaftLockTest.class);
        return own == null && ClassUtils.isInnerClass(testClass)
                ? annotation(testClass.getEnclosingClass())
                : own;
    }

    /** Returns whether Spring resolves this parameter. */
    static boolean isAutowired(ParameterContext parameter, ExtensionContext context) {
        return new SpringExtension().supportsParameter(parameter, context);
    }

    /** Returns the cluster of the class's application context, and starts it if none runs. */
    static synchronized ClusterLease lease(Class<?> testClass) {
        RaftLockTest annotation = Objects.requireNonNull(annotation(testClass));
        MergedContextConfiguration key = KEYS.computeIfAbsent(testClass, SpringClusters::key);
        Shared shared =
                CLUSTERS.computeIfAbsent(
                        key, absent -> new Shared(TestCluster.start(annotation.value())));
        shared.leases++;
        return new ClusterLease(shared.cluster, () -> release(key, shared));
    }

    /** Returns the cluster of the class's application context, if it runs. */
    static synchronized Optional<TestCluster> find(Class<?> testClass) {
        return Optional.ofNullable(
                        CLUSTERS.get(KEYS.computeIfAbsent(testClass, SpringClusters::key)))
                .map(shared -> shared.cluster);
    }

    /** All contexts of a hierarchy share the cluster of its root. */
    private static MergedContextConfiguration key(Class<?> testClass) {
        MergedContextConfiguration key =
                BootstrapUtils.resolveTestContextBootstrapper(testClass)
                        .buildMergedContextConfiguration();
        for (var parent = key.getParent(); parent != null; parent = parent.getParent()) {
            key = parent;
        }
        return key;
    }

    private static synchronized void release(MergedContextConfiguration key, Shared shared) {
        if (--shared.leases == 0) {
            CLUSTERS.remove(key);
            shared.cluster.close();
        }
    }
}
