package io.raftlock.server.redis;

/** Bounds the commands of all connections that wait for their replies. */
final class Backlog {
    static final int MAX_COMMANDS_PER_CONNECTION = 4_096;
    static final int MAX_BYTES_PER_CONNECTION = 4 << 20;

    private static final int MAX_BYTES = 16 << 20;

    /** So many always pass, so that a full backlog refuses only long pipelines. */
    private static final int SHORT_PIPELINE = 4;

    /** The objects of a command, and of each of its words. */
    private static final int COMMAND_BYTES = 256;

    private static final int WORD_BYTES = 48;

    private long totalBytes;

    /** The share of one connection. */
    final class Share {
        private int commands;
        private int bytes;

        /** Counts a command and returns its size, or returns 0 if there is no room for it. */
        int add(RespDecoder.Command command) {
            int size = COMMAND_BYTES + command.words().size() * WORD_BYTES + command.bytes();
            if (commands >= MAX_COMMANDS_PER_CONNECTION
                    || bytes + size > MAX_BYTES_PER_CONNECTION
                    || (commands >= SHORT_PIPELINE && totalBytes + size > MAX_BYTES)) {
                return 0;
            }
            commands++;
            bytes += size;
            totalBytes += size;
            return size;
        }

        /** Takes back what {@link #add} has returned. */
        void remove(int size) {
            commands -= size == 0 ? 0 : 1;
            bytes -= size;
            totalBytes -= size;
        }
    }
}
