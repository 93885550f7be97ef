package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.SessionId;

import java.util.List;
import java.util.function.Function;

/** Explains a deadlock to people. The text is state, so it must not depend on the locale. */
final class DeadlockText {
    private static final int MAX_LINKS = 6;
    private static final int MAX_NAME_CHARS = 60;

    private DeadlockText() {}

    /** Names the locks and owners of a cycle, the last of which is the one that asks. */
    static String of(
            List<Deadlocks.Link> cycle, Function<SessionId, ClientMetadata> clients, Rules rules) {
        StringBuilder text = new StringBuilder("waiting would never end: ");
        int last = cycle.size() - 1;
        for (int at = 0; at <= last; at++) {
            if (at == MAX_LINKS - 1 && at < last) {
                text.append("and so on, over ").append(last - at).append(" more owners, to ");
                at = last;
            }
            Deadlocks.Link link = cycle.get(at);
            text.append(shortened(link.lock().value()))
                    .append(link.isHold() ? " is held by " : " was asked for earlier by ")
                    .append(at == last ? "this owner" : owner(link.by(), clients, rules))
                    .append(at == last ? "" : ", who waits: ");
        }
        return cut(text.toString());
    }

    private static String owner(
            Claim claim, Function<SessionId, ClientMetadata> clients, Rules rules) {
        ClientMetadata client = clients.apply(claim.session());
        boolean isUnnamed = client.name().isEmpty() && rules.describesUnnamedClients();
        return (isUnnamed ? "a client" : shortened(client.name()))
                + " on "
                + shortened(client.host())
                + " (pid "
                + client.pid()
                + ", session "
                + claim.session()
                + ")";
    }

    static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_NAME_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_NAME_CHARS)) + "…";
    }

    /** Cuts the text so that it fits into the field of an answer. */
    private static String cut(String text) {
        String cut = text;
        while (bytesOf(cut) > ProtocolLimits.MAX_METADATA_BYTES) {
            int points = cut.codePointCount(0, cut.length());
            cut = cut.substring(0, cut.offsetByCodePoints(0, points - 1 - points / 10));
        }
        return cut;
    }

    /** Returns the length in UTF-8. */
    private static int bytesOf(String text) {
        return text.codePoints()
                .map(point -> point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4)
                .sum();
    }
}
