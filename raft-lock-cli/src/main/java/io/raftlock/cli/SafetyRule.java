package io.raftlock.cli;

import io.raftlock.server.lock.Snapshot;

import java.util.Arrays;
import java.util.List;

/** The safety rules that a cluster applies only from a certain log format on. */
enum SafetyRule {
    SECRET_REQUIRED(
            Snapshot.SAFE_DEFAULTS_FORMAT, "a certificate is refused for a user that has a secret"),
    RELEASE_WAITS(
            Snapshot.SAFE_DEFAULTS_FORMAT,
            "a forced release without --grace waits for the holder, and refuses reservations and Redis keys"),
    LONGEST_LEASE(
            Snapshot.SAFE_DEFAULTS_FORMAT,
            "restore and recover know the longest TTL and reservation that were ever granted"),
    SESSION_END_WAITS(
            Snapshot.ENDINGS_FORMAT,
            "end-session, users remove and users renew keep a session's locks until its client has stopped"),
    DELETE_NEEDS_GRACE(
            Snapshot.ENDINGS_FORMAT, "delete refuses reservations and Redis keys without --grace"),
    RELEASE_KEEPS_CLOCK(
            Snapshot.ENDINGS_FORMAT,
            "a forced release does not delay the time limits of other locks");

    private final int firstFormat;
    private final String description;

    SafetyRule(int firstFormat, String description) {
        this.firstFormat = firstFormat;
        this.description = description;
    }

    /** Returns the rules that the format keeps off. */
    static List<SafetyRule> offIn(int format) {
        return Arrays.stream(values()).filter(rule -> format < rule.firstFormat).toList();
    }

    String description() {
        return description;
    }
}
