package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

import java.util.function.Function;

/** Builds clients from the properties and the customizers. */
record ClientFactory(
        RaftLockProperties properties,
        Environment environment,
        ResourceLoader resources,
        ObjectProvider<SslBundles> bundles,
        ObjectProvider<RaftLockClientBuilderCustomizer> customizers) {

    /**
     * Passes a new builder to the function, and reports a setting that it refuses by its property.
     */
    <T> T build(Function<RaftLockClient.Builder, T> finish) {
        RaftLockClient.Builder builder = RaftLockClient.builder();
        properties.applyTo(
                builder,
                environment.getProperty("spring.application.name", ""),
                bundles,
                resources);
        customizers.orderedStream().forEach(each -> each.customize(builder));
        try {
            return finish.apply(builder);
        } catch (IllegalArgumentException refused) {
            if (!properties.tls().isUsed()) {
                // A customizer has set what the builder refuses.
                throw refused;
            }
            throw new InvalidSecurityException("raft-lock.tls: " + refused.getMessage(), refused);
        } catch (IllegalStateException noEndpoints) {
            throw RaftLockProperties.invalid(
                    "endpoints",
                    properties.endpoints(),
                    "the client needs the address of at least one node, such as lock-1:7401");
        }
    }
}
