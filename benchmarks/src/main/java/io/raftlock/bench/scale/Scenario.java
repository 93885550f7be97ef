package io.raftlock.bench.scale;

import io.raftlock.bench.server.Servers;

import java.io.IOException;
import java.nio.file.Path;

/** One thing that a cluster is filled with, on nodes of its own, and what is measured then. */
interface Scenario {

    /** Returns its name, which is that of its folder too. */
    String name();

    /** Starts its nodes in that folder. */
    default Servers startNodes(Path folder) throws IOException {
        return Servers.startLarge(folder);
    }

    /**
     * Fills the nodes, measures, and reports figures as they come.
     *
     * @throws io.raftlock.bench.load.LoadFailure if it cannot be done to its end
     */
    void run(Nodes nodes, Report report) throws IOException, InterruptedException;
}
