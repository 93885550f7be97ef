package io.raftlock.cli;

import io.raftlock.json.HistoryJson;
import io.raftlock.protocol.HistoryPages;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.LinkedHashSet;
import java.util.Set;

/** Shows past holds. */
@Command(
        name = "history",
        description = "Shows who held a lock, when, and why each hold ended.",
        footer = {
            "  raft-lock history nightly --since 03:12",
            "  raft-lock history --token 8523776",
            "  raft-lock history --lost --since 12h",
            "  raft-lock history --prefix orders/ --client billing --json"
        },
        mixinStandardHelpOptions = true)
final class HistoryCommand extends LeaderCommand {
    private static final int MAX_LIMIT = 100_000;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            converter = LockNameConverter.class,
            description = "The lock. Default: all locks.")
    private @Nullable String name;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "All locks whose names start with this prefix.")
    private @Nullable String prefix;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "Only holds that lasted until this time or later: 1h30m (ago), 03:12, yesterday,"
                            + " \"2026-12-30 03:12\" or 2026-12-30T03:12:00Z. Without a zone, local time.")
    private @Nullable String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "Only holds that had begun by this time, or by the end of this day or minute.")
    private @Nullable String until;

    @Option(
            names = "--client",
            paramLabel = "CLIENT",
            description = "Only holds of this client name, host or user.")
    private String client = "";

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "The hold with this fencing token, and the next hold of its lock.")
    private @Nullable Long token;

    @Option(
            names = "--lost",
            description = "Only lost holds: lease not renewed, time limit reached, or forced.")
    private boolean isLostOnly;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Show only the newest N holds that have ended. Default: 100.")
    private int limit = 100;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        TimeText timeText = new TimeText(ZonedDateTime.now(ZoneId.systemDefault()));
        HistoryQuery query = query(timeText);
        Response.History history = read(leader, query);
        if (output.isJson()) {
            output.printIfJson(HistoryJson.page(history));
        } else {
            new HistoryText(query, timeText).lines(history).forEach(output.out()::println);
        }
        return ExitCode.OK;
    }

    private HistoryQuery query(TimeText timeText) {
        require(name == null || prefix == null, "found NAME and --prefix, expected only one");
        require(
                limit >= 1 && limit <= MAX_LIMIT,
                "--limit: found %d, expected 1 to %d".formatted(limit, MAX_LIMIT));
        require(token == null || token > 0, "--token: found " + token + ", expected at least 1");
        TimeText.Span start = since == null ? null : parse(timeText, "--since", since, null);
        long sinceMillis = start == null ? 0 : start.firstMillis();
        long untilMillis =
                until == null ? 0 : parse(timeText, "--until", until, start).lastMillis();
        require(
                untilMillis == 0 || untilMillis >= sinceMillis,
                "--until (%s) is before --since (%s): swap them, or give dates"
                        .formatted(timeText.format(untilMillis), timeText.format(sinceMillis)));
        String namePrefix = prefix == null ? "" : prefix;
        return new HistoryQuery(
                name == null
                        ? requireMaxBytes("--prefix", namePrefix, ProtocolLimits.MAX_NAME_BYTES)
                        : name,
                /* isPrefix= */ name == null,
                sinceMillis,
                untilMillis,
                requireMaxBytes("--client", client, ProtocolLimits.MAX_METADATA_BYTES),
                token == null ? 0 : token,
                isLostOnly);
    }

    private TimeText.Span parse(
            TimeText timeText, String option, String text, TimeText.@Nullable Span start) {
        TimeText.Span span = timeText.parse(option, text, start);
        span.warning().ifPresent(warning -> output.warn(option + ": " + warning));
        return span;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandException(message);
        }
    }

    /** Reads pages up to the limit, and merges them into a single page. */
    private Response.History read(LeaderCalls leader, HistoryQuery query)
            throws InterruptedException {
        String secret = cluster.adminSecretIfAny();
        Set<HoldRecord> holds = new LinkedHashSet<>();
        Response.History firstPage = null;
        Response.History page = null;
        int endedHoldCount = 0;
        do {
            // Pages run from newest to oldest. The first cursor is OPEN, the id shared by all holds
            // that have not ended yet.
            HoldRecord.Id cursor = page == null ? HoldRecord.Id.OPEN : page.cursor();
            page =
                    readPage(
                            leader,
                            new Request.ReadHistory(
                                    secret,
                                    query,
                                    cursor,
                                    limit - endedHoldCount,
                                    /* mayFollowerAnswer= */ false));
            firstPage = firstPage == null ? page : HistoryPages.withGapsOf(firstPage, page);
            for (HoldRecord hold : page.holds()) {
                endedHoldCount +=
                        holds.add(hold) && hold.outcome() != HoldRecord.Outcome.HELD ? 1 : 0;
            }
        } while (!page.isLast() && endedHoldCount < limit);
        return new Response.History(
                firstPage.nodeId(),
                firstPage.nowMillis(),
                firstPage.position(),
                holds.stream().sorted(HoldRecord.NEWEST_FIRST).toList(),
                firstPage.gaps(),
                page.cursor(),
                firstPage.otherNodes());
    }

    /**
     * Reads one page from the leader. If the leader's history has gaps, asks other nodes for the
     * missing holds and merges their responses into the page.
     */
    private static Response.History readPage(LeaderCalls leader, Request.ReadHistory request)
            throws InterruptedException {
        Response.History page = leader.ask(request, Response.History.class);
        int pageLimit = request.most();
        for (Response otherResponse :
                leader.askOthers(HistoryPages.nodesToAsk(page), request.forFollower())) {
            page = HistoryPages.complete(page, otherResponse, pageLimit);
        }
        return page;
    }
}
