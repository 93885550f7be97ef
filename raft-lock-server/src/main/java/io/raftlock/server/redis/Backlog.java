package io.raftlock.server.redis;

import org.jspecify.annotations.Nullable;

/** Limits the commands that await replies, per connection and in total. Sizes are in heap bytes. */
final class Backlog {
    static final int MAX_COMMANDS_PER_CONNECTION = 4_096;
    private static final int MAX_BYTES_PER_CONNECTION = 4 << 20;

    /** The node's limit is never lower, however small the heap. */
    private static final long MIN_NODE_BYTES = 16 << 20;

    /** The total from which only the reserves are left. */
    private final long maxBytes;

    /**
     * The bytes that a connection may use even if the node's backlog is full, so that only long
     * pipelines are refused.
     */
    private static final int RESERVED_BYTES = 64 << 10;

    /**
     * The total from which the reserve is smaller, as thousands of reserves would fill the heap.
     */
    private final long crowdedBytes;

    private static final int CROWDED_RESERVED_BYTES = 4 << 10;

    /** A connection that has used up its reserve can still run one plan of this size at a time. */
    private static final int SMALL_PLAN_BYTES = 2 << 10;

    /**
     * The heap overhead of a command. Each word (the command name or an argument) adds {@link
     * #WORD_BYTES}.
     */
    private static final int COMMAND_BYTES = 256;

    private static final int WORD_BYTES = 48;

    private static final Reply CONNECTION_FULL =
            new Reply.Failure(
                    Refusal.POLICY
                            + "too many commands are waiting for their replies, so this one was not run: keep pipelines below %s commands and %s MiB"
                                    .formatted(
                                            MAX_COMMANDS_PER_CONNECTION,
                                            MAX_BYTES_PER_CONNECTION >> 20));
    private static final Reply.Failure NODE_FULL =
            new Reply.Failure(
                    "TRYAGAIN the pipelines of all clients together exceed this node's limit, so this command was not run: try again with shorter pipelines, or give the node more memory");

    private long totalBytes;

    /**
     * Creates an empty backlog. Long pipelines may fill only half of its eighth of the heap, so
     * that the rest is left for the reserves.
     */
    Backlog(long heapBytes) {
        crowdedBytes = heapBytes / 8;
        maxBytes = Math.max(MIN_NODE_BYTES, crowdedBytes / 2);
    }

    static int sizeOf(RespDecoder.Command command) {
        return COMMAND_BYTES + command.words().size() * WORD_BYTES + command.bytes();
    }

    private int reserveBytes() {
        return totalBytes < crowdedBytes ? RESERVED_BYTES : CROWDED_RESERVED_BYTES;
    }

    /** The share of one connection. */
    final class Share {
        private int commands;
        private int bytes;
        private long planBytes;

        /** Whether the next command may be parsed before earlier ones have been answered. */
        boolean hasRoomForPlans() {
            return planBytes == 0 || (planBytes < RESERVED_BYTES && totalBytes < maxBytes);
        }

        /**
         * Counts the plan of a parsed command, which can be far larger than the command.
         *
         * @throws Refusal if there is no room for it
         */
        void addPlan(long size) {
            if (size > SMALL_PLAN_BYTES
                    && bytes + size > reserveBytes()
                    && totalBytes + size > maxBytes) {
                throw new Refusal(NODE_FULL.line());
            }
            planBytes += size;
            totalBytes += size;
        }

        void removePlan(long size) {
            planBytes -= size;
            totalBytes -= size;
        }

        /** Counts a command and returns null, or returns the error if there is no room for it. */
        @Nullable Reply add(int size) {
            if (commands >= MAX_COMMANDS_PER_CONNECTION
                    || bytes + size > MAX_BYTES_PER_CONNECTION) {
                return CONNECTION_FULL;
            }
            if (bytes + size > reserveBytes() && totalBytes + size > maxBytes) {
                return NODE_FULL;
            }
            commands++;
            bytes += size;
            totalBytes += size;
            return null;
        }

        /**
         * Releases a command's share of the backlog. A size of 0 stands for a command that was
         * never counted.
         */
        void remove(int size) {
            commands -= size == 0 ? 0 : 1;
            bytes -= size;
            totalBytes -= size;
        }
    }
}
