package io.raftlock.server.format;

import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Invariant;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes log entries: format, cluster time, number of commands, then each command with
 * its code and length.
 *
 * <p>Decoding accepts any input and gives the same result on every node. An unreadable command
 * becomes {@link Command.Malformed} without affecting its neighbours; an unreadable entry becomes
 * an entry with one such command. Only an entry in a newer format causes an exception.
 */
public final class EntryCodec {
    private static final int HEADER_BYTES = Byte.BYTES + Long.BYTES + Short.BYTES;
    private static final int COMMAND_HEADER_BYTES = Byte.BYTES + Short.BYTES;
    private static final int USUAL_COMMAND_BYTES = 112;
    private static final Entry MALFORMED = new Entry(0, List.of(new Command.Malformed()));

    private EntryCodec() {}

    /**
     * Encodes an entry so that {@link #decode} returns an equal one.
     *
     * @throws IllegalArgumentException if a string in it is too long or malformed
     */
    public static byte[] encode(Entry entry) {
        return join(
                format(entry),
                entry.stampMillis(),
                entry.commands().stream().map(EntryCodec::encode).toList());
    }

    /** Returns the oldest format that supports every command in the entry. */
    public static int format(Entry entry) {
        int format = Snapshot.FIRST_FORMAT;
        for (Command command : entry.commands()) {
            format = Math.max(format, command.requiredFormat());
        }
        return format;
    }

    /**
     * Encodes one command for {@link #join}.
     *
     * @throws IllegalArgumentException if a string in it is too long or malformed
     */
    public static byte[] encode(Command command) {
        FieldWriter out = FieldWriter.inMemory(USUAL_COMMAND_BYTES);
        try {
            out.writeByte(command.kind().code());
            out.writeShort(0); // Placeholder for the length.
            CommandCodec.write(out, command);
        } catch (IOException impossible) {
            throw new UncheckedIOException("an in-memory write failed", impossible);
        }
        byte[] bytes = out.toBytes();
        int length = bytes.length - COMMAND_HEADER_BYTES;
        Invariant.check(length <= 0xFFFF, "a command's length must fit in two bytes");
        return ByteBuffer.wrap(bytes).putShort(Byte.BYTES, (short) length).array();
    }

    /** Joins encoded commands into an entry, stamped with the cluster time {@code stampMillis}. */
    public static byte[] join(int format, long stampMillis, List<byte[]> commands) {
        Invariant.check(stampMillis >= 0, "a timestamp must not be negative");
        Invariant.check(
                commands.size() <= LogPosition.MAX_BATCH, "a batch must not exceed MAX_BATCH");
        int length = HEADER_BYTES;
        for (byte[] command : commands) {
            length += command.length;
        }
        ByteBuffer entry =
                ByteBuffer.allocate(length)
                        .put((byte) format)
                        .putLong(stampMillis)
                        .putShort((short) commands.size());
        commands.forEach(entry::put);
        return entry.array();
    }

    /**
     * Reads an entry. Does not change the buffer's position.
     *
     * @param newestFormat the newest format that may be read
     * @throws FutureFormatException if the entry has a later format
     */
    public static Entry decode(ByteBuffer bytes, int newestFormat) {
        ByteBuffer in = bytes.slice();
        if (!in.hasRemaining()) {
            return MALFORMED;
        }
        int format = Byte.toUnsignedInt(in.get(0));
        if (format > newestFormat) {
            throw new FutureFormatException("an entry of the log", format, newestFormat);
        }
        if (format < Snapshot.FIRST_FORMAT || in.remaining() < HEADER_BYTES) {
            return MALFORMED;
        }
        in.get();
        long stampMillis = in.getLong();
        int count = Short.toUnsignedInt(in.getShort());
        if (stampMillis < 0 || count > LogPosition.MAX_BATCH) {
            return MALFORMED;
        }
        return decodeCommands(in, new FormatLimits(format, newestFormat), stampMillis, count);
    }

    private record FormatLimits(int entryFormat, int newestFormat) {}

    private static Entry decodeCommands(
            ByteBuffer in, FormatLimits limits, long stampMillis, int count) {
        List<Command> commands = new ArrayList<>(count);
        for (int slot = 0; slot < count; slot++) {
            if (in.remaining() < COMMAND_HEADER_BYTES) {
                return MALFORMED;
            }
            int code = Byte.toUnsignedInt(in.get());
            int length = Short.toUnsignedInt(in.getShort());
            if (in.remaining() < length) {
                return MALFORMED;
            }
            commands.add(decodeCommand(limits, code, in.slice(in.position(), length)));
            in.position(in.position() + length);
        }
        return in.hasRemaining() ? MALFORMED : new Entry(stampMillis, commands);
    }

    private static Command decodeCommand(FormatLimits limits, int code, ByteBuffer body) {
        try {
            FieldReader in = new FieldReader(body);
            Command command = CommandCodec.read(code, in);
            in.checkEnd();
            // A command that needs a newer format than its entry declares is unreadable on older
            // nodes, so every node must treat it as malformed.
            return command.requiredFormat() > limits.entryFormat()
                    ? new Command.Malformed()
                    : checkFormat(command, limits.newestFormat());
        } catch (IOException unreadable) {
            return new Command.Malformed();
        }
    }

    private static Command checkFormat(Command command, int newestFormat) {
        if (command instanceof Command.RaiseFormat raise && raise.format() > newestFormat) {
            throw new FutureFormatException("the log from here on", raise.format(), newestFormat);
        }
        return command;
    }
}
