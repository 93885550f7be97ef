package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.Quota;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.PrintableText;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.SemaphoreLimit;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.Survivors;
import io.raftlock.server.lock.User;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Describes what a restore or recovery brings back from a snapshot of the lost cluster, as text or
 * as JSON.
 */
final class RestoredContents {
    /** The maximum number of entries of each kind in the text output. */
    private static final int MAX_SHOWN = 20;

    private final Snapshot snapshot;
    private final List<LockRecord> reservations;
    private final List<LatchRecord> latches;
    private final List<SemaphoreLimit> semaphores;

    RestoredContents(Snapshot snapshot) {
        this.snapshot = snapshot;
        Survivors survivors = new Survivors(snapshot);
        reservations = survivors.reservations(snapshot.epochBase());
        latches = survivors.latches();
        semaphores = survivors.limits();
    }

    List<String> lines() {
        return List.of(
                "All %d sessions end, and %d locks become free. The following are restored as they were saved, even if"
                                .formatted(
                                        snapshot.sessions().size(),
                                        snapshot.locks().size() - reservations.size())
                        + " they were changed or removed later:",
                snapshot.users().isEmpty()
                        ? "  users         none: everyone may use all locks"
                        : line(
                                "users",
                                snapshot.users(),
                                user -> PrintableText.quoted(user.name())),
                line("quotas", snapshot.quotas(), RestoredContents::text),
                line("reservations", reservations, RestoredContents::text),
                line("latches", latches, RestoredContents::text),
                line("semaphores", semaphores, RestoredContents::text));
    }

    /**
     * Returns a warning that holds granted by the old cluster may outlast the restore grace period.
     */
    String gracePeriodWarning(long graceMillis) {
        long longestMillis = FirstState.longestGrantedMillis(snapshot);
        return "The grace period of %s does not cover longer session TTLs or detached holds (such as ShedLock's) that began after this copy%s. If applications use any, choose a longer period with --grace, or wait that long before you start the node."
                .formatted(
                        DurationText.format(Duration.ofMillis(graceMillis)),
                        longestMillis > graceMillis
                                ? ", and the cluster has granted up to "
                                        + LockText.duration(longestMillis)
                                : "");
    }

    private static <T> String line(String label, List<T> entries, Function<T, String> text) {
        String shownEntries =
                entries.stream().limit(MAX_SHOWN).map(text).collect(Collectors.joining(", "));
        int omittedCount = entries.size() - MAX_SHOWN;
        return "  %-14s%s%s"
                .formatted(
                        label,
                        entries.isEmpty() ? "none" : shownEntries,
                        omittedCount > 0 ? " and " + omittedCount + " more" : "");
    }

    private static String text(Quota quota) {

        return "%d %s for %s %s"
                .formatted(
                        quota.most(),
                        LockText.word(quota.resource()),
                        LockText.word(quota.scope()),
                        PrintableText.quoted(quota.name()));
    }

    private static String text(LockRecord reservation) {
        // In the restored state, a deadline is the time remaining; 0 means that there is none.
        long leftMillis = reservation.hold().deadlineMillis();
        return "%s (taken %s)"
                .formatted(
                        LockText.name(reservation.name()),
                        leftMillis == 0
                                ? "without an expiry"
                                : "for " + LockText.duration(leftMillis));
    }

    private static String text(LatchRecord latch) {
        return "%s (%d of %d left)"
                .formatted(LockText.name(latch.name()), latch.remaining(), latch.count());
    }

    private static String text(SemaphoreLimit limit) {
        return "%s (%d permits)".formatted(LockText.name(limit.name()), limit.permits());
    }

    /** Returns all entries as JSON, without truncation. */
    ObjectNode json() {
        ObjectNode root = JsonText.object();
        List.of("users", "quotas", "reservations", "latches", "semaphores").forEach(root::putArray);
        for (User user : snapshot.users()) {
            root.withArray("users").add(user.name());
        }
        for (Quota quota : snapshot.quotas()) {
            root.withArray("quotas")
                    .addObject()
                    .put("scope", LockText.word(quota.scope()))
                    .put("name", quota.name())
                    .put("resource", LockText.word(quota.resource()))
                    .put("most", quota.most());
        }
        for (LockRecord reservation : reservations) {
            root.withArray("reservations")
                    .addObject()
                    .put("name", reservation.name().value())
                    .put("leftMillis", LockJson.leftMillis(reservation.hold().deadlineMillis(), 0));
        }
        for (LatchRecord latch : latches) {
            root.withArray("latches")
                    .addObject()
                    .put("name", latch.name().value())
                    .put("count", latch.count())
                    .put("remaining", latch.remaining());
        }
        for (SemaphoreLimit limit : semaphores) {
            root.withArray("semaphores")
                    .addObject()
                    .put("name", limit.name().value())
                    .put("permits", limit.permits());
        }
        return root;
    }
}
