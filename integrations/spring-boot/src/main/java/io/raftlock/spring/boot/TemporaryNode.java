package io.raftlock.spring.boot;

import io.raftlock.embedded.EmbeddedNode;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

import java.util.List;

/**
 * A cluster of one node for this instance alone. Its locks exclude no other instance, so it refuses
 * to start where the application looks deployed.
 */
final class TemporaryNode implements AutoCloseable {
    static final String PROPERTY = "raft-lock.embedded.temporary";

    private static final Logger LOG = LoggerFactory.getLogger(TemporaryNode.class);

    private final EmbeddedNode node;

    TemporaryNode(EmbeddedNodeProperties properties, Environment environment) {
        requireDevelopment(properties, environment);
        EmbeddedNode.Builder builder = EmbeddedNode.builder().temporary();
        properties.forEachOption(builder::option);
        node = builder.start();
        LOG.warn(
                "{} is set: locks are kept by a node in this process and do not exclude other"
                        + " instances. Use it for development only.",
                PROPERTY);
    }

    private static void requireDevelopment(
            EmbeddedNodeProperties properties, Environment environment) {
        List<String> endpoints =
                Binder.get(environment)
                        .bind("raft-lock.endpoints", Bindable.listOf(String.class))
                        .orElseGet(List::of);
        if (!endpoints.isEmpty()) {
            throw refusal("raft-lock.endpoints names a cluster: remove one of the two properties");
        }
        if (!properties.nodeId().isEmpty() || !properties.members().isEmpty()) {
            throw refusal(
                    "raft-lock.embedded.node-id or members describe a cluster: remove them or this"
                            + " property");
        }
        CloudPlatform platform = CloudPlatform.getActive(environment);
        if (platform != null && platform != CloudPlatform.NONE) {
            throw refusal(
                    "the application runs on "
                            + platform
                            + ": set raft-lock.endpoints instead, or"
                            + " spring.main.cloud-platform=none if this is not a"
                            + " deployment");
        }
    }

    private static RuntimeException refusal(String reason) {
        return RaftLockProperties.invalid(
                "embedded.temporary",
                true,
                "a temporary node does not exclude other instances, and " + reason);
    }

    String[] endpoints() {
        return node.endpoints();
    }

    @Override
    public void close() {
        node.close();
    }
}
