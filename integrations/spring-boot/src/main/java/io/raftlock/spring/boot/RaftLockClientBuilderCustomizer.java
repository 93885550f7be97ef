package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

/**
 * Customizes the client's builder after all {@code raft-lock} properties have been applied to it.
 * Beans of this type are applied in order.
 */
@FunctionalInterface
public interface RaftLockClientBuilderCustomizer {

    /**
     * Customizes the builder.
     *
     * @param builder the client's builder
     */
    void customize(RaftLockClient.Builder builder);
}
