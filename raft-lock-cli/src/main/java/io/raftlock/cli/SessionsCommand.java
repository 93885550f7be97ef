package io.raftlock.cli;

import io.raftlock.json.SessionJson;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/** Lists the sessions. */
@Command(
        name = "sessions",
        description = {
            "Lists client sessions, oldest first.",
            "A session expires when it has been SILENT for its TTL."
        },
        footer = {
            "  raft-lock sessions",
            "  raft-lock sessions --json | jq '.sessions[] | select(.holds > 0)'"
        },
        mixinStandardHelpOptions = true)
final class SessionsCommand extends LeaderCommand {
    @Mixin private Listing listing;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        String secret = cluster.adminSecretIfAny();
        TextTable table =
                new TextTable(
                        List.of("SESSION", "USER", "TTL", "SILENT", "HOLDS", "WAITS", "CLIENT"),
                        List.of("TTL", "SILENT", "HOLDS", "WAITS"));
        return listing.print(
                "sessions",
                table,
                (cursor, pageSize) ->
                        page(leader, new Request.ListSessions(secret, cursor, pageSize)),
                output);
    }

    private static Listing.Page<SessionSummary> page(LeaderCalls leader, Request request)
            throws InterruptedException {
        Response.Sessions page = leader.ask(request, Response.Sessions.class);
        return new Listing.Page<>(
                page.sessions(), page.cursor(), SessionJson::session, SessionsCommand::row);
    }

    private static List<String> row(SessionSummary session) {
        return List.of(
                session.id().toString(),
                PrintableText.quoted(session.user()),
                LockText.duration(session.ttlMillis()),
                session.silentMillis() == SessionSummary.NOT_HEARD
                        ? LockText.NONE
                        : LockText.duration(session.silentMillis()),
                Integer.toString(session.holds()),
                Integer.toString(session.waits()),
                LockText.client(session.client()) + (session.isEnding() ? ", ending" : ""));
    }
}
