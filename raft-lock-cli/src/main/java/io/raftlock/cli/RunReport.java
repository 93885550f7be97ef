package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.cli.run.ReportWriter;
import io.raftlock.cli.run.RunListener;
import io.raftlock.client.FencingToken;
import io.raftlock.server.config.PrintableText;

import java.util.function.Consumer;

/**
 * Prints the events of {@code run}: every event in JSON mode, and only problems in text mode.
 *
 * @param isQuiet whether to suppress the messages that another owner holds the lock
 */
record RunReport(String lock, boolean isJson, boolean isQuiet, ReportWriter err)
        implements RunListener {
    @Override
    public void waiting() {
        printUnlessQuiet("waiting for " + PrintableText.quoted(lock));
        event("waiting", json -> {});
    }

    @Override
    public void started(FencingToken token, long pid) {
        event("started", json -> json.put("token", Long.toString(token.value())).put("pid", pid));
    }

    @Override
    public void losing(String why) {
        err.markLockLost();
        print(
                "stopping the command, because it cannot keep %s: %s"
                        .formatted(PrintableText.quoted(lock), why));
        event("lost", json -> json.put("reason", why));
    }

    @Override
    public void lostBeforeRelease(String why) {
        err.markLockLost();
        print(
                "the command has ended, but %s was lost before it could be released: %s"
                        .formatted(PrintableText.quoted(lock), why));
        event("lost", json -> json.put("reason", why));
    }

    @Override
    public void notAcquired() {
        printUnlessQuiet(
                "the command was not run, because %s is held by another owner: \"raft-lock lock\" shows the holder"
                        .formatted(PrintableText.quoted(lock)));
        event("not-acquired", json -> {});
    }

    @Override
    public void ended(int exitCode) {
        event("ended", json -> json.put("exitCode", exitCode));
    }

    @Override
    public void abandoned(String why) {
        err.println("raft-lock: the command was not run: " + why);
    }

    private void printUnlessQuiet(String message) {
        if (!isQuiet) {
            print(message);
        }
    }

    private void print(String message) {
        if (!isJson) {
            err.println("raft-lock: " + message);
        }
    }

    private void event(String name, Consumer<ObjectNode> details) {
        if (isJson) {
            ObjectNode json = JsonText.object().put("event", name).put("lock", lock);
            details.accept(json);
            err.println(JsonText.line(json));
        }
    }
}
