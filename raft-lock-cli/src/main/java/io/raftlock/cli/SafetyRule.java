package io.raftlock.cli;

import io.raftlock.server.lock.Snapshot;

import java.util.Arrays;
import java.util.List;

/** The safety rules that a cluster applies only from a certain log format on. */
enum SafetyRule {
    SECRET_REQUIRED("a certificate is refused for a user that has a secret"),
    RELEASE_WAITS(
            "a forced release without --grace waits for the holder, and refuses reservations and Redis keys"),
    LONGEST_LEASE(
            "restore and recover know the longest TTL and reservation that were ever granted");

    private final String description;

    SafetyRule(String description) {
        this.description = description;
    }

    /** Returns the rules that the format keeps off. */
    static List<SafetyRule> offIn(int format) {
        return format < Snapshot.SAFE_DEFAULTS_FORMAT ? Arrays.asList(values()) : List.of();
    }

    String description() {
        return description;
    }
}
