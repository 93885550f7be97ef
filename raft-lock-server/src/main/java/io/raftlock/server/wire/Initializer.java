package io.raftlock.server.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;

import java.util.function.Consumer;

/** Sets up each new channel with a function. */
public final class Initializer extends ChannelInitializer<Channel> {
    private final Consumer<Channel> setUp;

    public Initializer(Consumer<Channel> setUp) {
        this.setUp = setUp;
    }

    @Override
    protected void initChannel(Channel channel) {
        setUp.accept(channel);
    }
}
