package io.raftlock.chaos.schedule;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The complete input of a run. Runs with the same schedule treat their clusters the same way.
 *
 * @param seed for all random choices of clients and faults
 * @param nodes number of nodes
 * @param clients names of the workloads, one for each client process
 * @param steadyLeader whether any election from the first fault on is a violation
 * @param tls whether all ports use TLS, and each client is a user
 * @param loadPercent how much of the time the clients work; all of it if a file omits this
 */
public record Schedule(
        long seed,
        int nodes,
        List<String> clients,
        List<Step> steps,
        boolean steadyLeader,
        boolean tls,
        int loadPercent) {
    public static final int FULL_LOAD = 100;

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    public Schedule {
        clients = List.copyOf(clients);
        steps = List.copyOf(steps);
        if (loadPercent < 0 || loadPercent > FULL_LOAD) {
            throw new IllegalArgumentException(
                    "loadPercent must be from 1 to 100, but was " + loadPercent);
        }
        loadPercent = loadPercent == 0 ? FULL_LOAD : loadPercent;
    }

    /** Creates a schedule under which leaders may change. */
    public Schedule(long seed, int nodes, List<String> clients, List<Step> steps) {
        this(seed, nodes, clients, steps, false, false, FULL_LOAD);
    }

    /** Returns this schedule with other steps. */
    public Schedule with(List<Step> others) {
        return new Schedule(seed, nodes, clients, others, steadyLeader, tls, loadPercent);
    }

    /** Returns this schedule with or without TLS and users. */
    public Schedule withTls(boolean isOn) {
        return new Schedule(seed, nodes, clients, steps, steadyLeader, isOn, loadPercent);
    }

    /** Returns this schedule with another load. */
    public Schedule withLoad(int percent) {
        return new Schedule(seed, nodes, clients, steps, steadyLeader, tls, percent);
    }

    /** Whether the run must begin with nodes of an earlier release. */
    public boolean upgrades() {
        return steps.stream().anyMatch(step -> step.kind() == FaultKind.UPGRADE);
    }

    /** Returns this schedule with only certain kinds of faults, at unchanged times. */
    public Schedule only(Set<FaultKind> kinds) {
        List<Step> kept = new ArrayList<>();
        int skippedMillis = 0;
        for (Step step : steps) {
            if (kinds.contains(step.kind())) {
                kept.add(step.after(skippedMillis + step.afterMillis()));
                skippedMillis = 0;
            } else {
                skippedMillis += step.afterMillis();
            }
        }
        return with(kept);
    }

    /** Returns when the last fault ends, from the beginning of the schedule. */
    public long lengthMillis() {
        long begins = 0;
        long end = 0;
        for (Step step : steps) {
            begins += step.afterMillis();
            end = Math.max(end, begins + step.holdMillis());
        }
        return end;
    }

    /**
     * Reads a schedule.
     *
     * @throws IOException if the file is missing or invalid
     */
    public static Schedule read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    /**
     * Parses the result of {@link #json}.
     *
     * @throws IOException if the text is invalid
     */
    public static Schedule parse(String json) throws IOException {
        Schedule parsed = JSON.readValue(json, Schedule.class);
        if (parsed == null) {
            throw new IOException("a schedule must be a JSON object, but was null");
        }
        return parsed;
    }

    public void write(Path file) throws IOException {
        Files.writeString(file, json());
    }

    /** Returns the schedule as JSON for {@link #read}. */
    public String json() {
        try {
            return JSON.writeValueAsString(this) + '\n';
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("a schedule is plain data", impossible);
        }
    }
}
