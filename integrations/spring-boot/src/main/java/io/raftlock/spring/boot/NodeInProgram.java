package io.raftlock.spring.boot;

import io.raftlock.embedded.EmbeddedNode;
import io.raftlock.embedded.EmbeddedNodeException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationEventPublisher;

import java.nio.file.Path;

/**
 * The node inside this application. If it fails, at startup or later, the application continues
 * with the other nodes: the failure is logged, published as an event, and shown by the health
 * endpoint. An invalid setting fails the startup instead, because the other instances probably have
 * it too.
 */
final class NodeInProgram implements SmartInitializingSingleton, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeInProgram.class);

    private final String id;
    private final ApplicationEventPublisher events;
    private final @Nullable EmbeddedNode node;
    private volatile @Nullable EmbeddedNodeException failure;
    private boolean hasListeners;

    /** Starts the node, and does not wait for the others. */
    NodeInProgram(EmbeddedNodeProperties properties, ApplicationEventPublisher events) {
        id = properties.nodeId();
        this.events = events;
        node = start(properties);
    }

    private @Nullable EmbeddedNode start(EmbeddedNodeProperties properties) {
        EmbeddedNode.Builder builder =
                EmbeddedNode.builder()
                        .nodeId(id)
                        .cluster(properties.cluster())
                        .dataDirectory(Path.of(properties.dataDir()))
                        .onFailure(this::failed);
        properties.members().forEach(each -> builder.member(each.id(), each.raft(), each.client()));
        properties.forEachOption(builder::option);
        try {
            return builder.start();
        } catch (EmbeddedNodeException thrown) {
            if (thrown.getCause() instanceof IllegalArgumentException) {
                throw new IllegalArgumentException(
                        "raft-lock.embedded is invalid: " + thrown.getMessage(), thrown);
            }
            failed(thrown);
            return null;
        }
    }

    private synchronized void failed(EmbeddedNodeException thrown) {
        failure = thrown;
        LOG.error(
                "the embedded node {} has stopped, and the application continues without it: {}",
                id,
                thrown.getMessage());
        if (hasListeners) {
            events.publishEvent(thrown);
        }
    }

    /** Publishes a failure from before: nobody would have heard it then. */
    @Override
    public synchronized void afterSingletonsInstantiated() {
        hasListeners = true;
        EmbeddedNodeException thrown = failure;
        if (thrown != null) {
            events.publishEvent(thrown);
        }
    }

    /** Returns whether the node leads or follows a leader. */
    boolean isServing() {
        return node != null && node.isServing();
    }

    /** Returns one line for people. */
    String status() {
        EmbeddedNodeException thrown = failure;
        if (thrown != null) {
            return "%s has failed: %s".formatted(id, thrown.getMessage());
        }
        return node == null ? id : node.status();
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
        }
    }
}
