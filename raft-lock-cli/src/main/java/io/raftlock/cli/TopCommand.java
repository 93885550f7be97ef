package io.raftlock.cli;

import io.raftlock.json.HistoryJson;
import io.raftlock.protocol.LockActivity;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.List;

/** Shows the busiest locks. */
@Command(
        name = "top",
        description = "Shows the busiest locks of the last five minutes.",
        footer = {
            "  raft-lock top",
            "  raft-lock top --families",
            "  raft-lock top --by waiting --prefix orders/"
        },
        mixinStandardHelpOptions = true)
final class TopCommand extends LeaderCommand {
    private static final int MAX_LIMIT = 100;

    static final class MeasureConverter extends WordConverter<LockActivity.Measure> {
        MeasureConverter() {
            super(LockActivity.Measure.values(), LockActivity.Measure::word);
        }
    }

    @Option(
            names = "--by",
            paramLabel = "MEASURE",
            converter = MeasureConverter.class,
            completionCandidates = MeasureConverter.class,
            description = "Rank by one of ${COMPLETION-CANDIDATES}. Default: grants.")
    private LockActivity.Measure measure = LockActivity.Measure.GRANTS;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Only locks whose names start with this prefix.")
    private String prefix = "";

    @Option(
            names = "--families",
            description = "Add up similar names, such as orders/1 and orders/2.")
    private boolean ranksFamilies;

    @Option(names = "--limit", paramLabel = "N", description = "Show N locks. Default: 10.")
    private int limit = 10;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new CommandException(
                    "--limit: found %d, expected 1 to %d".formatted(limit, MAX_LIMIT));
        }
        String checkedPrefix = requireMaxBytes("--prefix", prefix, ProtocolLimits.MAX_NAME_BYTES);
        Request.ListBusiest selection =
                new Request.ListBusiest(cluster.adminSecretIfAny(), checkedPrefix, measure, limit);
        Response.Busiest busiest =
                leader.ask(
                        ranksFamilies ? new Request.ListBusiestFamilies(selection) : selection,
                        Response.Busiest.class);
        output.print(HistoryJson.busiest(busiest), lines(busiest));
        return ExitCode.OK;
    }

    private List<String> lines(Response.Busiest busiest) {
        if (busiest.locks().isEmpty()) {
            return List.of(
                    "no lock stands out by %s in the last %d minutes"
                            .formatted(
                                    measure.word(),
                                    Duration.ofMillis(busiest.windowMillis()).toMinutes()));
        }
        List<String> header =
                List.of(ranksFamilies ? "FAMILY" : "LOCK", "GRANTS", "FAILED TRIES", "WAITING");
        TextTable table = new TextTable(header, header.subList(1, header.size()));
        for (LockActivity lock : busiest.locks()) {
            table.add(
                    List.of(
                            LockText.name(lock.name()),
                            Long.toString(lock.grants()),
                            Long.toString(lock.failedTries()),
                            LockText.duration(lock.waitedMillis())));
        }
        return table.lines();
    }
}
