package io.raftlock.server;

import io.raftlock.client.RaftLockClient;
import io.raftlock.server.config.ConfigLoader;
import io.raftlock.server.raft.FatalHandler;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Starts real nodes in this process from their configuration files. */
public final class TestNodes {
    private static final FatalHandler THROWING =
            (what, cause) -> {
                throw new AssertionError(what, cause);
            };

    private TestNodes() {}

    /** Runs the node with that configuration file as a process of its own. */
    public static void main(String[] args) {
        RaftLockServer node = start(Path.of(args[0]));
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        node.awaitStop();
    }

    public static RaftLockServer start(Path config) {
        return start(config, THROWING);
    }

    private static RaftLockServer start(Path config, FatalHandler handler) {
        try {
            return RaftLockServer.start(ConfigLoader.of(config).node(), handler);
        } catch (Exception cannotStart) {
            throw new AssertionError(cannotStart);
        }
    }

    /** Starts the nodes of a new cluster, each of which waits for the others. */
    public static List<RaftLockServer> startTogether(List<Path> configs) {
        return startTogether(configs, THROWING);
    }

    static List<RaftLockServer> startTogether(List<Path> configs, FatalHandler handler) {
        Executor threads = task -> new Thread(task).start();
        List<CompletableFuture<RaftLockServer>> starts =
                configs.stream()
                        .map(
                                config ->
                                        CompletableFuture.supplyAsync(
                                                () -> start(config, handler), threads))
                        .toList();
        return starts.stream()
                .map(start -> start.orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join())
                .toList();
    }

    /** Returns a builder of clients whose requests and sessions outlast a slow machine. */
    public static RaftLockClient.Builder client(String... endpoints) {
        return RaftLockClient.builder()
                .endpoints(endpoints)
                .sessionTtl(Patience.LONG)
                .requestTimeout(Patience.LONG);
    }
}
