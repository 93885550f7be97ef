package io.raftlock.chaos.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * How to start a client process.
 *
 * @param seed of the first life. Later lives have other seeds
 * @param endpoints of the nodes, as host:port
 * @param folder for its error output
 * @param patches folders with classes that replace the original ones
 * @param environment variables in addition to those of the driver
 */
public record ClientSetup(
        WorkloadSpec workload,
        long seed,
        List<String> endpoints,
        Path folder,
        List<Path> patches,
        Map<String, String> environment) {
    public ClientSetup {
        endpoints = List.copyOf(endpoints);
        patches = List.copyOf(patches);
        environment = Map.copyOf(environment);
    }
}
