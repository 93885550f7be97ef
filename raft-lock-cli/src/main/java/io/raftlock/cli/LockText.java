package io.raftlock.cli;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.server.config.PrintableText;

import java.time.Duration;
import java.util.Locale;

/** Formats lock names, holders and waiters for display. Client-supplied text is quoted. */
final class LockText {
    static final String NONE = "-";

    private LockText() {}

    static String name(LockName name) {
        return PrintableText.quoted(name.value());
    }

    static String client(ClientMetadata client) {
        return (client.name().isEmpty() ? "" : PrintableText.quoted(client.name()) + " ")
                + "pid "
                + client.pid()
                + " on "
                + PrintableText.quoted(client.host());
    }

    static String party(LockParty party) {
        String who =
                LockJson.isReservation(party)
                        ? "a reservation"
                        : client(party.client()) + " (session " + party.session() + ")";
        return who + releaseNote(party);
    }

    /** Returns a suffix for a holder that an operator is ending, and otherwise an empty string. */
    static String releaseNote(LockParty party) {
        return party.isBeingReleased() ? ", being released" : "";
    }

    /**
     * Returns a description of the oldest holder, followed by the number of other holders, if any.
     */
    static String holders(LockSummary lock) {
        if (lock.holders().isEmpty()) {
            return "nobody";
        }
        int others = lock.holderCount() - 1;
        return party(lock.holders().get(0)) + (others == 0 ? "" : " and " + others + " more");
    }

    /** Formats how long the party has held or waited for the lock; {@link #NONE} if unknown. */
    static String age(LockParty party, long clockMillis) {
        return party.sinceMillis() == 0 ? NONE : duration(clockMillis - party.sinceMillis());
    }

    /** Formats the time remaining until the hold's time limit; {@link #NONE} if it has no limit. */
    static String timeLeft(LockParty holder, long clockMillis) {
        return holder.untilMillis() == 0 ? NONE : duration(holder.untilMillis() - clockMillis);
    }

    /** Formats a duration in its two largest units. */
    static String duration(long millis) {
        Duration time = Duration.ofMillis(Math.max(0, millis));
        if (time.toDays() > 0) {
            return time.toDays() + "d" + time.toHoursPart() + "h";
        }
        if (time.toHours() > 0) {
            return time.toHours() + "h" + time.toMinutesPart() + "m";
        }
        return time.toMinutes() > 0
                ? time.toMinutes() + "m" + time.toSecondsPart() + "s"
                : time.toSeconds() + "." + time.toMillisPart() / 100 + "s";
    }

    /** Returns the name of a constant in lower case. */
    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
