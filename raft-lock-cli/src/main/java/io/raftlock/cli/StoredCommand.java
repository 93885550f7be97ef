package io.raftlock.cli;

import io.raftlock.json.StoredJson;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.StoredSummary;
import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.List;

/** Lists the stored state that no session owns: latches, resized semaphores and reservations. */
@Command(
        name = "stored",
        description =
                "Lists latches, resized semaphores and reservations, which outlive their sessions.",
        footer = {
            "  raft-lock stored import/ --kind latch",
            "  raft-lock stored --json | jq -r '.entries[].name'"
        },
        mixinStandardHelpOptions = true)
final class StoredCommand extends LeaderCommand {
    @Mixin private Listing listing;

    @Mixin private StoredKindOption kind;

    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "Only names that start with this prefix.")
    private String prefix = "";

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        String secret = cluster.adminSecretIfAny();
        String checkedPrefix = requireMaxBytes("PREFIX", prefix, ProtocolLimits.MAX_NAME_BYTES);
        TextTable table =
                new TextTable(
                        List.of("NAME", "KIND", "COUNT", "LEFT", "CLIENT"),
                        List.of("COUNT", "LEFT"));
        return listing.print(
                "entries",
                table,
                (cursor, pageSize) ->
                        page(
                                leader,
                                new Request.ListStored(secret, checkedPrefix, cursor, pageSize)),
                output);
    }

    private Listing.Page<StoredSummary> page(LeaderCalls leader, Request request)
            throws InterruptedException {
        Response.Stored page = leader.ask(request, Response.Stored.class);
        return new Listing.Page<>(
                kind.select(page.entries()),
                page.cursor(),
                entry -> StoredJson.entry(entry, page.clockMillis()),
                entry -> row(entry, page.clockMillis()));
    }

    private static List<String> row(StoredSummary entry, long clockMillis) {
        return List.of(
                LockText.name(entry.name()),
                StoredJson.kind(entry.kind()),
                switch (entry.kind()) {
                    case LATCH -> entry.remaining() + "/" + entry.count();
                    case SEMAPHORE -> Integer.toString(entry.count());
                    case RESERVATION -> LockText.NONE;
                },
                entry.deadlineMillis() == 0
                        ? LockText.NONE
                        : LockText.duration(entry.deadlineMillis() - clockMillis),
                entry.client().isEmpty() ? LockText.NONE : PrintableText.quoted(entry.client()));
    }
}
