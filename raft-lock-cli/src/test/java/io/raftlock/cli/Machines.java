package io.raftlock.cli;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeRemovedException;
import io.raftlock.server.raft.NodeStartException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Four machines in this process, as an operator sees them. The configurations of n1 to n3 name
 * these three; n4 is a spare, whose configuration names all four.
 */
final class Machines implements AutoCloseable {

    /** Nodes that have ended for another reason than being removed or superseded. */
    final List<String> crashes = new CopyOnWriteArrayList<>();

    final List<Machine> all = new ArrayList<>();

    private final Path folder;
    private final String cluster = "c" + UUID.randomUUID();

    Machines(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        for (int number = 1; number <= 4; number++) {
            all.add(new Machine("n" + number));
        }
        configure(true);
    }

    Machine get(int number) {
        return all.get(number - 1);
    }

    List<Machine> configured() {
        return all.subList(0, 3);
    }

    void configure(boolean mayBootstrap) throws IOException {
        for (Machine node : all) {
            StringBuilder yaml =
                    new StringBuilder(
                            "node-id: %s\ncluster: %s\ndata-dir: %s\nbootstrap: %s\n"
                                    .formatted(node.id, cluster, node.data, mayBootstrap));
            yaml.append("admin-secret: only for tests\nmembers:\n");
            for (Machine member : configured().contains(node) ? configured() : all) {
                yaml.append(
                        "  - {id: %s, raft: '%s', client: '%s'}\n"
                                .formatted(member.id, member.raft, member.client));
            }
            Files.writeString(node.config, yaml);
        }
    }

    /** Starts n1 to n3, and waits for a leader. */
    void bootstrap() {
        configured().forEach(Machine::start);
        Await.until("a leader", Patience.LONG, () -> get(1).run("sessions") == 0);
    }

    void killAll() {
        all.forEach(Machine::kill);
    }

    @Override
    public void close() {
        killAll();
    }

    /** One machine, with its node and its disk. */
    final class Machine implements FatalHandler {
        final String id;
        final String raft = TestPorts.unusedAddress();
        final String client = TestPorts.unusedAddress();
        final Path data;
        final Path config;

        /** Why the node last refused to start or ended by itself; empty if it did not. */
        volatile String lastWords = "";

        /**
         * While it waits for others, the node looks for them again only once this has completed.
         */
        volatile CompletableFuture<?> nextSearch = CompletableFuture.completedFuture(null);

        /** Lives for as long as the node's process would. */
        private volatile Thread process;

        private volatile RaftLockServer server;
        private volatile boolean isWaiting;
        private volatile boolean mustEnd;
        private volatile boolean isGraceful;

        Machine(String id) {
            this.id = id;
            data = folder.resolve(id);
            config = folder.resolve(id + ".yaml");
        }

        /** Returns when the node runs, waits for others, or has refused to start. */
        void start() {
            if (isRunning()) {
                return;
            }
            lastWords = "";
            isWaiting = false;
            mustEnd = false;
            process = new Thread(this::live, id + " of " + folder.getFileName());
            process.start();
            Await.until(
                    id + " starts", Patience.LONG, () -> isServing() || isWaiting || !isRunning());
        }

        private void live() {
            try {
                RaftLockServer started = RaftLockServer.start(ConfigLoader.of(config).node(), this);
                server = started;
                awaitEnd();
                if (isGraceful) {
                    started.close();
                } else {
                    started.abort();
                }
            } catch (NodeStartException refused) {
                lastWords = refused.getMessage();
            } finally {
                server = null;
            }
        }

        private synchronized void awaitEnd() {
            try {
                while (!mustEnd) {
                    wait();
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }

        private synchronized void end(boolean gracefully) {
            isGraceful = gracefully;
            mustEnd = true;
            notifyAll();
        }

        @Override
        public void waiting() {
            isWaiting = true;
            nextSearch.join();
            if (mustEnd) {
                throw new IllegalStateException(id + " was stopped while it waited");
            }
        }

        @Override
        public void fatal(String what, Throwable cause) {
            lastWords = what;
            if (!(cause instanceof NodeRemovedException)) {
                crashes.add(id + ": " + what + ": " + cause);
            }
            end(cause instanceof NodeRemovedException);
        }

        void stop() {
            end(true);
            awaitExit();
        }

        void kill() {
            end(false);
            awaitExit();
        }

        void awaitExit() {
            Await.until(id + " ends", Patience.LONG, () -> !isRunning());
        }

        void wipe() {
            kill();
            try {
                Folders.delete(data);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        boolean isRunning() {
            return process != null && process.isAlive();
        }

        /** Whether the node's engine runs. */
        boolean isServing() {
            return server != null && !mustEnd;
        }

        boolean isHealthy() {
            RaftLockServer running = server;
            return running != null && running.health().isServing();
        }

        /** Returns the id of the cluster that the disk makes this node a member of. */
        Optional<String> cluster() {
            List<String> lines = membership();
            return lines.stream()
                    .filter(line -> line.startsWith("cluster=") && lines.contains("state=member"))
                    .findFirst();
        }

        boolean isSuperseded() {
            return membership().contains("state=superseded");
        }

        private List<String> membership() {
            try {
                return Files.readAllLines(data.resolve("membership"));
            } catch (NoSuchFileException empty) {
                return List.of();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        /** Returns the program as somebody runs it on this machine. */
        CapturedProgram shell() {
            return new CapturedProgram().with("RAFT_LOCK_CONFIG", config);
        }

        int run(String... command) {
            return shell().run(command);
        }

        @Override
        public String toString() {
            return id;
        }
    }
}
