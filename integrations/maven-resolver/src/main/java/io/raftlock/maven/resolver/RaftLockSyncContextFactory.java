package io.raftlock.maven.resolver;

import org.eclipse.aether.AbstractForwardingRepositorySystemSession;
import org.eclipse.aether.RepositorySystemSession;
import org.eclipse.aether.SyncContext;
import org.eclipse.aether.spi.synccontext.SyncContextFactory;
import org.eclipse.sisu.Priority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.inject.Inject;
import javax.inject.Named;
import javax.inject.Singleton;

/**
 * Selects {@link RaftLockNamedLockFactory} for all builds that configure cluster endpoints. When
 * {@code .mvn/extensions.xml} loads this jar, {@code aether.syncContext.named.factory} cannot
 * select it: Maven already reads that property when it resolves the extension, and fails.
 */
@Named(RaftLockNamedLockFactory.NAME)
@Singleton
@Priority(10)
public final class RaftLockSyncContextFactory implements SyncContextFactory {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLockSyncContextFactory.class);
    private static final String FACTORY = "aether.syncContext.named.factory";
    private static final String NAME_MAPPER = "aether.syncContext.named.nameMapper";

    private final Map<String, SyncContextFactory> factories;

    /**
     * Creates the factory.
     *
     * @param factories the factories of Maven and its extensions, by name
     */
    @Inject
    public RaftLockSyncContextFactory(Map<String, SyncContextFactory> factories) {
        this.factories = factories;
        warnOfMissingEndpoints();
    }

    /** Other settings without endpoints suggest a misspelling, which would go unnoticed. */
    private static void warnOfMissingEndpoints() {
        List<String> others =
                System.getProperties().stringPropertyNames().stream()
                        .filter(
                                name ->
                                        name.startsWith("raft-lock.")
                                                && !name.equals(
                                                        RaftLockNamedLockFactory
                                                                .ENDPOINTS_PROPERTY))
                        .sorted()
                        .toList();
        if (!others.isEmpty() && RaftLockNamedLockFactory.endpoints().isBlank()) {
            LOG.warn(
                    "this build does not use the raft-lock cluster, because {} is not set; check the spelling of {}",
                    RaftLockNamedLockFactory.ENDPOINTS_PROPERTY,
                    String.join(", ", others));
        }
    }

    @Override
    public SyncContext newInstance(RepositorySystemSession session, boolean shared) {
        return ofMaven()
                .newInstance(isSelected(session) ? new Configured(session) : session, shared);
    }

    /** Not found by identity: this extension may be loaded twice, for the machine and a project. */
    private SyncContextFactory ofMaven() {
        return factories.entrySet().stream()
                .filter(factory -> !factory.getKey().equals(RaftLockNamedLockFactory.NAME))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Maven has no SyncContextFactory"))
                .getValue();
    }

    private static boolean isSelected(RepositorySystemSession session) {
        Object factory = session.getConfigProperties().get(FACTORY);
        return factory == null
                ? !RaftLockNamedLockFactory.endpoints().isBlank()
                : factory.equals(RaftLockNamedLockFactory.NAME);
    }

    /** A session that uses the locks of the cluster. */
    private static final class Configured extends AbstractForwardingRepositorySystemSession {
        private final RepositorySystemSession session;
        private final Map<String, Object> properties;

        Configured(RepositorySystemSession session) {
            this.session = session;
            properties = new HashMap<>(session.getConfigProperties());
            properties.put(FACTORY, RaftLockNamedLockFactory.NAME);
            // Maven 4 has names with the path of the repository, which may differ between machines.
            properties.putIfAbsent(NAME_MAPPER, "gav");
        }

        @Override
        protected RepositorySystemSession getSession() {
            return session;
        }

        @Override
        public Map<String, Object> getConfigProperties() {
            return properties;
        }
    }
}
