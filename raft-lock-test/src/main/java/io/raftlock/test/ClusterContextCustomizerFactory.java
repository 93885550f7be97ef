package io.raftlock.test;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.support.TestPropertySourceUtils;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Connects the application context of a {@link RaftLockTest} to its cluster. Spring finds this
 * class in {@code spring.factories}; nothing else loads it.
 */
final class ClusterContextCustomizerFactory implements ContextCustomizerFactory {
    private static final String NAME = "raftLockTestCluster";
    private static final String CREDENTIALS = "raft-lock.credentials";

    /** The sources of properties that a test sets itself, from the lowest precedence. */
    private static final List<String> TEST_SOURCES =
            List.of(
                    TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME,
                    "Dynamic Test Properties");

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        RaftLockTest annotation = SpringClusters.annotation(testClass);
        return annotation == null ? null : new Customizer(annotation.value());
    }

    /** Part of the key of Spring's context cache: equal for the same type of cluster. */
    private record Customizer(Class<? extends TestCluster> type) implements ContextCustomizer {
        @Override
        public void customizeContext(
                ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            ClusterLease lease = SpringClusters.lease(configuration.getTestClass());
            // Registered before all beans, so it is destroyed after them.
            ((DefaultSingletonBeanRegistry) context.getBeanFactory())
                    .registerDisposableBean(NAME, lease.release()::run);
            Map<String, Object> properties =
                    Map.of(
                            "raft-lock.endpoints",
                            lease.cluster().endpoints(),
                            "raft-lock.cluster",
                            "",
                            "raft-lock.tls.enabled",
                            "false",
                            CREDENTIALS + ".user",
                            "",
                            CREDENTIALS + ".secret",
                            "",
                            "raft-lock.embedded.enabled",
                            "false");
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            add(sources, new Overrides(properties, sources));
        }

        /** Overrides the application's properties, but not those of the test. */
        private static void add(MutablePropertySources sources, PropertySource<?> source) {
            TEST_SOURCES.stream()
                    .filter(sources::contains)
                    .findFirst()
                    .ifPresentOrElse(
                            name -> sources.addAfter(name, source), () -> sources.addFirst(source));
        }
    }

    /**
     * Leaves the credentials alone if the test sets a part of them, because the other part must
     * then come from the application. Decides on each read, since dynamic properties may come late.
     */
    private static final class Overrides extends MapPropertySource {
        private final MutablePropertySources sources;

        Overrides(Map<String, Object> properties, MutablePropertySources sources) {
            super(NAME, properties);
            this.sources = sources;
        }

        @Override
        public @Nullable Object getProperty(String name) {
            return isCredential(name) && TEST_SOURCES.stream().anyMatch(this::hasCredential)
                    ? null
                    : super.getProperty(name);
        }

        private boolean hasCredential(String sourceName) {
            return sources.get(sourceName) instanceof EnumerablePropertySource<?> found
                    && Stream.of(found.getPropertyNames()).anyMatch(Overrides::isCredential);
        }

        private static boolean isCredential(String name) {
            return letters(name).startsWith(letters(CREDENTIALS));
        }

        /** Spring Boot ignores the case and the separators of a name. */
        private static String letters(String name) {
            return name.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
        }
    }
}
