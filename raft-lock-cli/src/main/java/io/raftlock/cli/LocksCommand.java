package io.raftlock.cli;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Optional;

/** Lists the locks in use. */
@Command(
        name = "locks",
        description = "Lists the locks that are held or waited for, oldest first.",
        footer = {
            "  raft-lock locks orders/ --limit 20",
            "  raft-lock locks --json | jq -r '.locks[].name'"
        },
        mixinStandardHelpOptions = true)
final class LocksCommand extends LeaderCommand {
    @Mixin private Listing listing = new Listing();

    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "Only locks whose names start with this prefix.")
    private String prefix = "";

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        String secret = cluster.adminSecretIfAny();
        String checkedPrefix = requireMaxBytes("PREFIX", prefix, ProtocolLimits.MAX_NAME_BYTES);
        TextTable table =
                new TextTable(
                        List.of("LOCK", "STATE", "TOKEN", "HELD", "LEFT", "WAITERS", "HOLDER"),
                        List.of("TOKEN", "HELD", "LEFT", "WAITERS"));
        return listing.print(
                "locks",
                table,
                (cursor, pageSize) ->
                        fetchPage(
                                leader,
                                new Request.ListLocks(secret, checkedPrefix, cursor, pageSize)),
                output);
    }

    private static Listing.Page<LockSummary> fetchPage(LeaderCalls leader, Request request)
            throws InterruptedException {
        Response.Locks page = leader.ask(request, Response.Locks.class);
        return new Listing.Page<>(
                page.locks(),
                page.cursor(),
                lock -> LockJson.lock(lock, page.clockMillis()),
                lock -> row(lock, page.clockMillis()));
    }

    private static List<String> row(LockSummary lock, long clockMillis) {
        Optional<LockParty> oldestHolder = lock.holders().stream().findFirst();
        return List.of(
                LockText.name(lock.name()),
                LockJson.state(lock),
                oldestHolder.map(holder -> Long.toString(holder.token())).orElse(LockText.NONE),
                oldestHolder.map(holder -> LockText.age(holder, clockMillis)).orElse(LockText.NONE),
                oldestHolder
                        .map(holder -> LockText.timeLeft(holder, clockMillis))
                        .orElse(LockText.NONE),
                Integer.toString(lock.waiterCount()),
                LockText.holders(lock));
    }
}
