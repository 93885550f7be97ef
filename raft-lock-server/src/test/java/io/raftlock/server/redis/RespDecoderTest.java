package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

class RespDecoderTest {
    @Property(tries = 300)
    void commandsArriveWholeHoweverTheyAreSplitAndLargeOnesAreSkipped(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RandomCommands commands = new RandomCommands(seed);
        List<List<String>> expected = new ArrayList<>();
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        for (int i = 0; i < 20; i++) {
            boolean isLarge = random.nextInt(10) == 0;
            List<String> words =
                    isLarge
                            ? List.of("SET", "\n".repeat(RespDecoder.MAX_COMMAND_BYTES), "NX")
                            : commands.next();
            sent.writeBytes(RespClient.encode(words));
            expected.add(isLarge ? List.of() : words);
        }
        EmbeddedChannel channel = new EmbeddedChannel(new RespDecoder());
        byte[] bytes = sent.toByteArray();
        int at = 0;
        while (at < bytes.length) {
            int length = Math.min(bytes.length - at, 1 + random.nextInt(1 << random.nextInt(10)));
            channel.writeInbound(Unpooled.copiedBuffer(bytes, at, length));
            at += length;
        }
        assertThat(channel.inboundMessages())
                .map(command -> ((RespDecoder.Command) command).words())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*-1\r\n",
                "*1\r\n:1\r\n",
                "*1\r\n$1\r\nab\r\n",
                "*1\r\n$99999999999\r\n",
                "SET 'a b'\n"
            })
    void aMalformedCommandEndsTheConversation(String text) {
        EmbeddedChannel channel = new EmbeddedChannel(new RespDecoder());
        assertThatExceptionOfType(CorruptedFrameException.class)
                .isThrownBy(
                        () ->
                                channel.writeInbound(
                                        Unpooled.copiedBuffer(text, StandardCharsets.UTF_8)));
        assertThat(channel.writeInbound(Unpooled.copiedBuffer("PING\n", StandardCharsets.UTF_8)))
                .isFalse();
    }

    @Test
    void onlyAScriptCallMayBeLarge() {
        EmbeddedChannel channel = new EmbeddedChannel(new RespDecoder());
        for (String name : List.of("EVALSHA", "SET")) {
            channel.writeInbound(
                    Unpooled.wrappedBuffer(
                            RespClient.encode(List.of(name, "hash", "0", "a".repeat(60_000)))));
        }

        assertThat(channel.<RespDecoder.Command>readInbound().words()).hasSize(4);
        assertThat(channel.<RespDecoder.Command>readInbound().words()).isEmpty();
    }
}
