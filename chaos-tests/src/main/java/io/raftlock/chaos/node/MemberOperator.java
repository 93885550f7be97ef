package io.raftlock.chaos.node;

import io.raftlock.chaos.fault.MemberChanges;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.MemberChange;
import io.raftlock.chaos.history.Event.Membership;
import io.raftlock.chaos.history.Event.Stage;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.net.Host;
import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private final StatusWatcher watcher;
    private @Nullable LineProcess program;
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
            Consumer<Event> events,
            StatusWatcher watcher) {
        this.host = host;
        this.nodes = List.copyOf(nodes);
        this.errors = errors;
        this.started = started;
        this.events = events;
        this.watcher = watcher;
    }

    @Override
    public boolean hasLeader() {
        return watcher.leader().isPresent();
    }

    @Override
    public void begin(Membership change, String node) {
        close();
        stage = Stage.REQUESTED;
        events.accept(new MemberChange(System.nanoTime(), node, change, Stage.REQUESTED, ""));
        List<String> arguments = new ArrayList<>(List.of(change.toString(), node));
        arguments.addAll(nodes);
        List<String> command = host.java(Programs.SMALL_JVM, MemberProgram.class, arguments);
        Redirect log = Redirect.appendTo(errors.toFile());
        LineProcess next = Unchecked.get(() -> new LineProcess(command, Map.of(), log));
        program = next;
        started.accept(next.pid());
        // If the program is killed, the change stays incomplete.
        next.listen(this::take, killed -> {});
    }

    private void take(String line) throws IOException {
        MemberChange answer = (MemberChange) EventLine.parse(line);
        events.accept(answer);
        stage = answer.stage();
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
        LineProcess last = program;
        if (last != null) {
            last.close();
        }
    }
}
