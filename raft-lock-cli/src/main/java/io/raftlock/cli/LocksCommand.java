package io.raftlock.cli;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the locks in use. */
@Command(
        name = "locks",
        description = "Lists the locks that are held or waited for, oldest first.",
        footer = {
            "  raft-lock locks orders/ --limit 20",
            "  raft-lock locks --client billing --older-than 10m",
            "  raft-lock locks --json | jq -r '.locks[].name'"
        },
        mixinStandardHelpOptions = true)
final class LocksCommand extends LeaderCommand {
    @Mixin private Listing listing;

    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "Only locks whose names start with this prefix.")
    private String prefix = "";

    @Option(
            names = "--client",
            paramLabel = "CLIENT",
            description = "Only locks with a holder of this client name or host.")
    private @Nullable String client;

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            description = "Only locks that have been held for longer than this.")
    private @Nullable Duration age;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        prefix = requireMaxBytes("PREFIX", prefix, ProtocolLimits.MAX_NAME_BYTES);
        String secret = cluster.adminSecretIfAny();
        TextTable table =
                new TextTable(
                        List.of("LOCK", "STATE", "TOKEN", "HELD", "LEFT", "WAITERS", "HOLDER"),
                        List.of("TOKEN", "HELD", "LEFT", "WAITERS"));
        return listing.print(
                "locks",
                table,
                (cursor, wanted) ->
                        fetchPage(
                                leader,
                                new Request.ListLocks(
                                        secret,
                                        prefix,
                                        cursor,
                                        isFiltered() ? Listing.PAGE_SIZE : wanted),
                                wanted),
                output);
    }

    private boolean isFiltered() {
        return client != null || age != null;
    }

    private Listing.Page<LockSummary> fetchPage(
            LeaderCalls leader, Request.ListLocks request, int wanted) throws InterruptedException {
        Response.Locks page = leader.ask(request, Response.Locks.class);
        List<LockSummary> selected = new ArrayList<>();
        for (int at = 0; at < page.locks().size(); at++) {
            if (selected.size() == wanted) {
                // The cursor must point behind the last lock that is shown.
                return fetchPage(
                        leader,
                        new Request.ListLocks(request.secret(), prefix, request.cursor(), at),
                        wanted);
            }
            LockSummary lock = page.locks().get(at);
            if (!isFiltered() || isSelected(leader, request.secret(), lock, page.clockMillis())) {
                selected.add(lock);
            }
        }
        return new Listing.Page<>(
                selected,
                page.cursor(),
                lock -> LockJson.lock(lock, page.clockMillis()),
                lock -> row(lock, page.clockMillis()));
    }

    /**
     * A listing has only the oldest holder of each lock, so the others take a request of their own.
     */
    private boolean isSelected(
            LeaderCalls leader, String secret, LockSummary lock, long clockMillis)
            throws InterruptedException {
        if (hasMatch(lock.holders(), clockMillis)) {
            return true;
        }
        return client != null
                && lock.holderCount() > lock.holders().size()
                && leader.ask(new Request.InspectLock(secret, lock.name()))
                        instanceof Response.LockDetails details
                && hasMatch(details.holders(), details.clockMillis());
    }

    private boolean hasMatch(List<LockParty> holders, long clockMillis) {
        return holders.stream()
                .filter(
                        holder ->
                                client == null
                                        || client.equals(holder.client().name())
                                        || client.equals(holder.client().host()))
                .anyMatch(
                        holder ->
                                age == null || clockMillis - holder.sinceMillis() > age.toMillis());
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
