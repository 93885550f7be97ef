package io.raftlock.bench.failover;

import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.Tuning;
import io.raftlock.bench.server.Servers;
import io.raftlock.bench.server.Setup;
import io.raftlock.bench.server.Site;
import io.raftlock.harness.cluster.Distribution;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A system whose failover is measured. */
sealed interface Contender {
    PeerSystem system();

    /** Returns its name for files. */
    String id();

    /** Returns its name for people. */
    String label();

    /** Returns a site on the loopback interface at which its ports are free. */
    Site loopback();

    Servers start(Path folder, Site site) throws IOException;

    /** Returns the jars whose classes replace those of this build in its clients. */
    List<Path> clientJars();

    Setup setup(Servers servers);

    /** Whether it is raft-lock as built here. */
    default boolean isOwn() {
        return equals(new Current(PeerSystem.RAFT_LOCK));
    }

    /** This build of raft-lock, or another system. */
    record Current(PeerSystem system) implements Contender {
        @Override
        public String id() {
            return system.name();
        }

        @Override
        public String label() {
            return system.label();
        }

        @Override
        public Site loopback() {
            return new Site.Loopback();
        }

        @Override
        public Servers start(Path folder, Site site) throws IOException {
            return Servers.start(system, Tuning.FAILOVER, folder, site);
        }

        @Override
        public List<Path> clientJars() {
            return List.of();
        }

        @Override
        public Setup setup(Servers servers) {
            return Setup.of(system, Tuning.FAILOVER, servers);
        }
    }

    /** The nodes and the client of another commit of raft-lock. */
    record Baseline(String commit, Path nodeJar, Path clientJar) implements Contender {
        @Override
        public PeerSystem system() {
            return PeerSystem.RAFT_LOCK;
        }

        @Override
        public String id() {
            return "BASELINE";
        }

        @Override
        public String label() {
            return "raft-lock at " + commit;
        }

        @Override
        public Site loopback() {
            return new Site.Loopback("127.0.0.2");
        }

        @Override
        public Servers start(Path folder, Site site) throws IOException {
            return Servers.startBuild(new Distribution(nodeJar), List.of(), folder, site);
        }

        @Override
        public List<Path> clientJars() {
            return List.of(clientJar);
        }

        @Override
        public Setup setup(Servers servers) {
            return Setup.ofBuild(label(), nodeJar, clientJar);
        }
    }
}
