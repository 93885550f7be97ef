package io.raftlock.cli;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows who waits for whom. */
@Command(
        name = "graph",
        description = {
            "Shows who is waiting for whom.",
            "The holder at the top of a tree blocks everyone below it."
        },
        footer = {"  raft-lock graph orders/", "  raft-lock graph --dot | dot -Tsvg > waits.svg"},
        mixinStandardHelpOptions = true)
final class GraphCommand extends LeaderCommand {
    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "Only locks whose names start with this prefix.")
    private String prefix = "";

    @Option(names = "--dot", description = "Print the graph in Graphviz format.")
    private boolean isDot;

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        if (isDot && output.isJson()) {
            throw new CommandException("found --dot and --json, expected one of them");
        }
        Request request =
                new Request.DescribeWaits(
                        cluster.adminSecretIfAny(),
                        requireMaxBytes("PREFIX", prefix, ProtocolLimits.MAX_NAME_BYTES));
        Response.Waits waits = leader.ask(request, Response.Waits.class);
        WaitGraph graph = new WaitGraph(waits.locks());
        output.print(LockJson.graph(waits), isDot ? graph.dot() : graph.text());
        if (!waits.isComplete()) {
            output.warn("more locks may have waiters: narrow the graph with a prefix");
        }
        return ExitCode.OK;
    }
}
