package io.raftlock.server.raft.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;

/**
 * Adds the handlers that inbound and outbound connections have in common. They follow any TLS
 * handlers in the pipeline.
 */
final class Pipelines {
    private Pipelines() {}

    static void addFraming(
            ChannelPipeline pipeline,
            RaftMessage.Direction expectedDirection,
            ChannelHandler... handlers) {
        pipeline.addLast(new FrameDecoder(expectedDirection));
        pipeline.addLast(handlers);
        pipeline.addLast(CloseOnError.INSTANCE);
    }
}
