package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the session of a client. */
@Command(
        name = "end-session",
        description = {
            "Ends a session, which releases all its locks at once.",
            "Use it for a client that is dead. A running client gets no time to stop its work, so"
                    + " prefer \"release\" for that."
        },
        footer = "  raft-lock end-session 7f000 --reason 'host3 is switched off'",
        mixinStandardHelpOptions = true)
final class EndSessionCommand extends LeaderCommand {
    @Parameters(
            paramLabel = "SESSION",
            description = "Id of the session, as shown by \"sessions\".")
    private SessionId session;

    @Option(
            names = "--reason",
            converter = Arguments.FreeText.class,
            paramLabel = "TEXT",
            description = "Reason to record in the audit log.")
    private String reason = "";

    @Override
    int run(LeaderCalls leader) throws InterruptedException {
        Response answer =
                leader.ask(
                        new Request.EndSession(
                                cluster.adminSecret(),
                                session,
                                requireMaxBytes(
                                        "--reason", reason, ProtocolLimits.MAX_METADATA_BYTES)));
        ObjectNode json = JsonText.object().put("session", session.toString());
        if (LeaderCalls.isRefused(answer, ErrorCode.SESSION_EXPIRED)) {
            output.print(
                    json.put("outcome", "unchanged"),
                    "nothing to do: there is no session " + session);
        } else {
            LeaderCalls.expect(answer, Response.SessionClosed.class);
            output.print(json.put("outcome", "done"), "ended session " + session);
        }
        return ExitCode.OK;
    }
}
