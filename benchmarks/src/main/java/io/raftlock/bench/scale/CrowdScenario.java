package io.raftlock.bench.scale;

import io.raftlock.bench.server.Servers;

import java.io.IOException;
import java.nio.file.Path;

/**
 * One lock with a crowd of readers or waiters: what the costliest log entry takes while the crowd
 * arrives and leaves, and whether another client suffers.
 *
 * @param size how many callers the crowd has
 * @param clients how many clients they are spread over
 */
record CrowdScenario(int size, int clients) implements Scenario {
    private static final int HAND_OFFS = 1_000;
    private static final String TERM = "raftlock_term";
    private static final String EXPIRED = "raftlock_holds_lost_total{reason=\"max_hold_reached\"}";

    @Override
    public String name() {
        return "crowd";
    }

    @Override
    public Servers startNodes(Path folder) throws IOException {
        Path classes = folder.resolve("observer");
        EntryTimer.install(classes);
        return Servers.startLarge(folder, classes);
    }

    @Override
    public void run(Nodes nodes, Report report) throws IOException, InterruptedException {
        double term = nodes.leaderValue(TERM);
        try (Bystander bystander = new Bystander(nodes)) {
            Phases phases = new Phases(nodes, bystander);
            for (CrowdCase kind : CrowdCase.values()) {
                try (Crowd crowd = new Crowd(nodes, kind, size, clients)) {
                    measure(crowd, kind, phases, report.part("crowd of " + kind.title(), size));
                }
            }
            Report.Part part = report.part(name(), size);
            part.addBounded("losses of the bystander", bystander.losses(), "", 0);
            part.add("leases that the leader ended", nodes.leaderValue(EXPIRED), "");
            part.add("elections", nodes.leaderValue(TERM) - term, "");
        }
    }

    private void measure(Crowd crowd, CrowdCase kind, Phases phases, Report.Part part)
            throws IOException, InterruptedException {
        phases.measure(part, "queueing", crowd::queue);
        switch (kind.exit()) {
            case EXPIRE -> {
                phases.measure(part, "mass grant", crowd::grantAll);
                phases.measure(part, "lease expiry", crowd::awaitGone);
            }
            case RELEASE -> {
                phases.measure(part, "mass grant", crowd::grantAll);
                phases.measure(part, "release", crowd::release);
            }
            case CLOSE -> {
                phases.measure(part, "mass grant", crowd::grantAll);
                phases.measure(part, "closing the clients", crowd::closeClients);
            }
            case CLOSE_IN_QUEUE -> phases.measure(part, "closing the clients", crowd::closeClients);
            case HAND_OFF_THEN_CLOSE -> {
                phases.measure(part, "hand-offs", () -> crowd.handOff(Math.min(size, HAND_OFFS)));
                phases.measure(part, "closing the clients", crowd::closeClients);
            }
        }
    }
}
