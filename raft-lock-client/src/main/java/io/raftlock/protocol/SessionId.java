package io.raftlock.protocol;

/**
 * The id of a session: derived from the log position of the command that opened it, so it is never
 * reused.
 */
public record SessionId(long value) implements Comparable<SessionId> {
    @Override
    public int compareTo(SessionId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(value, 16);
    }
}
