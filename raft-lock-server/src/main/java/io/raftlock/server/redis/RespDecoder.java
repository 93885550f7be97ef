package io.raftlock.server.redis;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes Redis commands: RESP arrays of bulk strings, or the plain lines (inline commands) that
 * people and health checks send. The decoder buffers at most one command, of limited size. An
 * oversized command is skipped as it arrives, so that its sender gets an error and keeps its
 * connection.
 */
final class RespDecoder extends ByteToMessageDecoder {
    static final int MAX_COMMAND_BYTES = 16 * 1024;
    static final int MAX_WORDS = 256;

    /** The limit for EVAL and EVALSHA, which fits a renewal of 100 locks with the longest names. */
    static final int MAX_EVAL_BYTES = 64 * 1024;

    private static final int MAX_LINE_BYTES = 1_024;
    private static final int MAX_DIGITS = 10;
    private static final int NO_LENGTH = -1;

    /**
     * A decoded command.
     *
     * @param words the command's name and arguments; empty if the command was too large
     * @param bytes the total size of its words
     */
    record Command(List<String> words, int bytes) {}

    private List<String> words = new ArrayList<>();
    private long wordsLeft;

    /** The length of the word being read, excluding its line terminator. */
    private long wordBytes = NO_LENGTH;

    private long commandBytes;
    private boolean isSkipping;
    private boolean hasProtocolError;

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (hasProtocolError) {
            in.skipBytes(in.readableBytes());
        } else if (wordsLeft == 0 && in.getByte(in.readerIndex()) == 0) {
            // A frame from raft-lock's own client starts with a zero byte. Waiting for a line
            // terminator would leave that client hanging.
            throw protocolError("this is the Redis port, and the request is binary");
        } else if (wordsLeft == 0) {
            beginCommand(readLine(in), out);
        } else if (wordBytes == NO_LENGTH) {
            beginWord(readLine(in));
        } else {
            readWord(in, out);
        }
    }

    private void beginCommand(@Nullable String line, List<Object> out) {
        if (line == null || line.isBlank()) {
            return;
        }
        if (line.charAt(0) == '*') {
            wordsLeft = parseLength(line);
            commandBytes = 0;
            isSkipping = wordsLeft > MAX_WORDS;
            return;
        }
        List<String> inlineWords = List.of(line.strip().split("[ \t]+", -1));
        // Reject HTTP, or a web page could make a browser send commands in a POST body.
        if (line.contains(" HTTP/1.")) {
            throw protocolError("this is the Redis port, and the request is HTTP");
        }
        if (line.indexOf('"') >= 0 || line.indexOf('\'') >= 0) {
            throw protocolError("an inline command must have no quotes");
        }
        out.add(
                new Command(
                        inlineWords.size() > MAX_WORDS ? List.of() : inlineWords, line.length()));
    }

    private void beginWord(@Nullable String line) {
        if (line == null) {
            return;
        }
        if (!line.startsWith("$")) {
            throw protocolError("expected a bulk string");
        }
        wordBytes = parseLength(line);
        commandBytes += wordBytes;
        isSkipping |=
                commandBytes > MAX_COMMAND_BYTES && (commandBytes > MAX_EVAL_BYTES || !isEval());
    }

    private boolean isEval() {
        return !words.isEmpty() && Scripts.isEvalCommand(Words.upper(words.get(0)));
    }

    private void readWord(ByteBuf in, List<Object> out) {
        if (isSkipping) {
            int skipped = (int) Math.min(wordBytes, in.readableBytes());
            in.skipBytes(skipped);
            wordBytes -= skipped;
        }
        if (in.readableBytes() < wordBytes + 2) {
            return;
        }
        if (!isSkipping) {
            words.add(in.readCharSequence((int) wordBytes, StandardCharsets.ISO_8859_1).toString());
        }
        if (in.readByte() != '\r' || in.readByte() != '\n') {
            throw protocolError("a bulk string is longer than its declared length");
        }
        wordBytes = NO_LENGTH;
        if (--wordsLeft == 0) {
            out.add(
                    isSkipping
                            ? new Command(List.of(), 0)
                            : new Command(words, (int) commandBytes));
            words = new ArrayList<>();
        }
    }

    /** Returns the next line without its terminator, or null if it is incomplete. */
    private @Nullable String readLine(ByteBuf in) {
        int length = in.bytesBefore(Math.min(in.readableBytes(), MAX_LINE_BYTES), (byte) '\n');
        if (length < 0) {
            if (in.readableBytes() >= MAX_LINE_BYTES) {
                throw protocolError("a line has more than %s bytes".formatted(MAX_LINE_BYTES));
            }
            return null;
        }
        String line = in.readCharSequence(length, StandardCharsets.ISO_8859_1).toString();
        in.skipBytes(1);
        return line.endsWith("\r") ? line.substring(0, length - 1) : line;
    }

    private long parseLength(String line) {
        int digits = line.length() - 1;
        if (digits < 1 || digits > MAX_DIGITS || !Words.areDigits(line, 1)) {
            throw protocolError("a length is not a number");
        }
        return Long.parseLong(line, 1, line.length(), 10);
    }

    private CorruptedFrameException protocolError(String why) {
        hasProtocolError = true;
        return new CorruptedFrameException(why);
    }
}
