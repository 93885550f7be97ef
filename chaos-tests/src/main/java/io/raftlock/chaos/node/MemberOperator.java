package io.raftlock.chaos.node;

import io.raftlock.chaos.fault.MemberChanges;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.MemberChange;
import io.raftlock.chaos.history.Event.Membership;
import io.raftlock.chaos.history.Event.Stage;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.net.Host;
import io.raftlock.harness.host.Daemons;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Changes the members of the cluster by a {@link MemberProgram} for each change. Owned by the
 * driver's thread. A thread of its own reads the output of each program.
 */
public final class MemberOperator implements MemberChanges, AutoCloseable {
    private final Host host;
    private final List<String> nodes;
    private final Path errors;
    private final LongConsumer started;
    private final Consumer<Event> events;
    private @Nullable Process program;
    private volatile Stage stage = Stage.COMPLETE;

    /**
     * @param host on which the programs run
     * @param nodes names of all nodes on that host
     * @param errors file for the programs' errors
     * @param started receives the id of each process
     * @param events receives each request and answer, on several threads
     */
    public MemberOperator(
            Host host,
            List<String> nodes,
            Path errors,
            LongConsumer started,
            Consumer<Event> events) {
        this.host = host;
        this.nodes = List.copyOf(nodes);
        this.errors = errors;
        this.started = started;
        this.events = events;
    }

    @Override
    public void begin(Membership change, String node) {
        close();
        stage = Stage.REQUESTED;
        events.accept(new MemberChange(System.nanoTime(), node, change, Stage.REQUESTED, ""));
        List<String> arguments = new ArrayList<>(List.of(change.toString(), node));
        arguments.addAll(nodes);
        Process next =
                Unchecked.get(
                        new ProcessBuilder(
                                                host.java(
                                                        Programs.SMALL_JVM,
                                                        MemberProgram.class,
                                                        arguments))
                                        .redirectError(
                                                ProcessBuilder.Redirect.appendTo(errors.toFile()))
                                ::start);
        program = next;
        started.accept(next.pid());
        Daemons.start("member-operator", () -> read(next));
    }

    private void read(Process from) {
        try (BufferedReader lines = from.inputReader()) {
            String line = lines.readLine();
            while (line != null) {
                MemberChange answer = (MemberChange) EventLine.parse(line);
                events.accept(answer);
                stage = answer.stage();
                line = lines.readLine();
            }
        } catch (IOException over) {
            // The program was killed, which leaves the change incomplete.
        }
    }

    @Override
    public boolean isAccepted() {
        return stage == Stage.ACCEPTED || stage == Stage.COMPLETE;
    }

    @Override
    public boolean isComplete() {
        return stage == Stage.COMPLETE;
    }

    /** Gives up the last change if it is not complete. */
    @Override
    public void close() {
        Process last = program;
        if (last != null) {
            last.destroyForcibly();
        }
    }
}
