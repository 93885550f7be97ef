package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.cli.run.RunListener;
import io.raftlock.client.FencingToken;
import io.raftlock.server.config.PrintableText;

import java.io.PrintWriter;
import java.util.function.Consumer;

/**
 * Reports on a command under a lock: every event to programs, and only trouble to people.
 *
 * @param isQuiet whether a lock that is taken is no trouble
 */
record RunReport(String lock, boolean isJson, boolean isQuiet, PrintWriter err)
        implements RunListener {
    @Override
    public void waiting() {
        sayUnlessQuiet("waiting for " + PrintableText.quoted(lock));
        event("waiting", json -> {});
    }

    @Override
    public void started(FencingToken token, long pid) {
        event("started", json -> json.put("token", Long.toString(token.value())).put("pid", pid));
    }

    @Override
    public void losing(String why) {
        say(
                "stopping the command, because it cannot keep %s: %s"
                        .formatted(PrintableText.quoted(lock), why));
        event("lost", json -> json.put("reason", why));
    }

    @Override
    public void notAcquired() {
        sayUnlessQuiet(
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

    private void sayUnlessQuiet(String sentence) {
        if (!isQuiet) {
            say(sentence);
        }
    }

    private void say(String sentence) {
        if (!isJson) {
            err.println("raft-lock: " + sentence);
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
