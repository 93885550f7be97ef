package io.raftlock.server.raft.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;

/** The handlers that both sides of a connection have, after those for encryption. */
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
