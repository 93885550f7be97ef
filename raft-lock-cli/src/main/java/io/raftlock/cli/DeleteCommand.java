package io.raftlock.cli;

import io.raftlock.json.StoredJson;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.StoredSummary;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Deletes latches, reservations and the permit counts of resized semaphores, page by page. */
@Command(
        name = "delete",
        description = {
            "Deletes latches, reservations and the permit counts of resized semaphores.",
            "Calls waiting for a deleted latch fail. Holders of reservations and Redis keys cannot be notified, so these need --grace."
        },
        footer = {
            "  raft-lock delete import/7 --force",
            "  raft-lock delete --prefix import/ --kind latch --force --reason 'abandoned'"
        },
        mixinStandardHelpOptions = true)
final class DeleteCommand extends LeaderCommand {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            converter = LockNameConverter.class,
            description = "Name of the entry, as shown by \"stored\".")
    private @Nullable String name;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Delete all entries whose names start with this prefix; '' for all.")
    private @Nullable String prefix;

    @Mixin private StoredKindOption kind;

    @Option(
            names = "--force",
            description = "Delete the entries. Without this option, they are only counted.")
    private boolean isForced;

    @Option(
            names = "--reason",
            converter = Arguments.FreeText.class,
            paramLabel = "TEXT",
            description = "Reason to record in the audit log.")
    private String reason = "";

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description =
                    "How long the holders of reservations and Redis keys may still be working. Their locks pass on after this time.")
    private @Nullable Duration grace;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        String searchPrefix = searchPrefix();
        requireMaxBytes("--reason", reason, ProtocolLimits.MAX_METADATA_BYTES);
        String secret = cluster.adminSecretIfAny();
        // Delete a single name directly if possible. A listing silently omits the names that the
        // caller may not inspect, whereas a delete request reports the missing permission.
        long count =
                name != null && isForced && kind.isAny()
                        ? delete(leader, secret, List.of(new LockName(name)))
                        : listAndDelete(leader, secret, searchPrefix);
        if (!isForced) {
            throw new CommandException(
                    "found "
                            + formatEntryCount(count)
                            + "; nothing was changed: add --force to delete");
        }
        output.print(
                JsonText.object()
                        .put("outcome", count == 0 ? "unchanged" : "done")
                        .put("deleted", count),
                count == 0 ? "nothing to do" : "deleted " + formatEntryCount(count));
        if (count > 0 && grace != null && grace.isPositive()) {
            output.warn("reserved locks pass on within " + LockText.duration(grace.toMillis()));
        }
        return ExitCode.OK;
    }

    private long listAndDelete(LeaderCalls leader, String secret, String searchPrefix)
            throws InterruptedException {
        ProgressLines progress = new ProgressLines(output.err(), PROGRESS_INTERVAL);
        long count = 0;
        String cursor = "";
        do {
            Response.Stored page =
                    leader.ask(
                            new Request.ListStored(
                                    secret,
                                    searchPrefix,
                                    cursor,
                                    ProtocolLimits.MAX_NAMES_PER_DELETE),
                            Response.Stored.class);
            try {
                count += delete(leader, secret, selectNames(page, progress));
            } catch (CommandException failure) {
                if (count > 0) {
                    progress.showNow("deleted " + formatEntryCount(count) + " before this:");
                }
                throw failure;
            }
            // An exact name sorts before all longer names with that prefix, so one page is enough.
            cursor = name == null ? page.cursor() : "";
            if (isForced && !cursor.isEmpty()) {
                progress.show("deleted " + formatEntryCount(count) + " so far");
            }
        } while (!cursor.isEmpty());
        return count;
    }

    /** Deletes the entries and returns their number. Without {@code --force}, only counts them. */
    private int delete(LeaderCalls leader, String secret, List<LockName> names)
            throws InterruptedException {
        return isForced && !names.isEmpty()
                ? leader.ask(
                                new Request.ForceDelete(
                                        secret, names, reason, GracePeriods.millis(grace)),
                                Response.Deleted.class)
                        .count()
                : names.size();
    }

    private String searchPrefix() {
        if (name != null && prefix == null) {
            return name;
        }
        if (name == null && prefix != null) {
            return requireMaxBytes("--prefix", prefix, ProtocolLimits.MAX_NAME_BYTES);
        }
        throw new CommandException("specify what to delete, with either NAME or --prefix PREFIX");
    }

    /**
     * Returns the names to delete. The cluster deletes all entries that share a name, so a name
     * that also has an entry of another kind is skipped.
     */
    private List<LockName> selectNames(Response.Stored page, ProgressLines progress) {
        Set<LockName> names = new LinkedHashSet<>();
        for (StoredSummary entry : kind.select(page.entries())) {
            if (name == null || entry.name().value().equals(name)) {
                names.add(entry.name());
            }
        }
        for (StoredSummary entry : page.entries()) {
            if (!kind.includes(entry) && names.remove(entry.name())) {
                progress.showNow(
                        "skipped %s, which is also a %s: delete it without --kind"
                                .formatted(
                                        LockText.name(entry.name()),
                                        StoredJson.kind(entry.kind())));
            }
        }
        return List.copyOf(names);
    }

    private static String formatEntryCount(long count) {
        return count + (count == 1 ? " entry" : " entries");
    }
}
