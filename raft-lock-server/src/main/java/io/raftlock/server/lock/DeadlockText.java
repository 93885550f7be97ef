package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;

import java.util.List;
import java.util.function.Function;

/**
 * Formats the message for a deadlock. The message is replicated state, so it must not depend on the
 * locale.
 */
final class DeadlockText {
    private static final int MAX_LINKS = 6;
    private static final int MAX_NAME_CHARS = 60;

    private DeadlockText() {}

    /** Describes the locks and owners of a cycle. The last owner is the requester. */
    static String of(
            List<Deadlocks.Link> cycle, Function<SessionId, ClientMetadata> clients, Rules rules) {
        StringBuilder text = new StringBuilder("waiting would never end: ");
        int lastIndex = cycle.size() - 1;
        for (int index = 0; index <= lastIndex; index++) {
            if (index == MAX_LINKS - 1 && index < lastIndex) {
                text.append("and so on, over ")
                        .append(lastIndex - index)
                        .append(" more owners, to ");
                index = lastIndex;
            }
            Deadlocks.Link link = cycle.get(index);
            text.append(abbreviate(link.lock().value()))
                    .append(link.isHold() ? " is held by " : " was asked for earlier by ")
                    .append(
                            index == lastIndex
                                    ? "this owner"
                                    : describeOwner(link.blocker(), clients, rules))
                    .append(index == lastIndex ? "" : ", who waits: ");
        }
        return truncate(text.toString());
    }

    private static String describeOwner(
            Claim claim, Function<SessionId, ClientMetadata> clients, Rules rules) {
        ClientMetadata client = clients.apply(claim.session());
        boolean isUnnamed = client.name().isEmpty() && !rules.isLegacy();
        return (isUnnamed ? "a client" : abbreviate(client.name()))
                + " on "
                + abbreviate(client.host())
                + " (pid "
                + client.pid()
                + ", session "
                + claim.session()
                + ")";
    }

    /** Abbreviates a long name with an ellipsis. */
    static String abbreviate(String text) {
        return text.codePointCount(0, text.length()) <= MAX_NAME_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_NAME_CHARS)) + "…";
    }

    /** Truncates the text to fit into a response field. */
    private static String truncate(String text) {
        String truncated = text;
        while (utf8Length(truncated) > ProtocolLimits.MAX_METADATA_BYTES) {
            int codePoints = truncated.codePointCount(0, truncated.length());
            truncated =
                    truncated.substring(
                            0, truncated.offsetByCodePoints(0, codePoints - 1 - codePoints / 10));
        }
        return truncated;
    }

    /** Returns the length in UTF-8. */
    private static int utf8Length(String text) {
        return text.codePoints()
                .map(point -> point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4)
                .sum();
    }
}
