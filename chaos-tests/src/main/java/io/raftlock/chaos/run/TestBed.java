package io.raftlock.chaos.run;

import io.raftlock.chaos.fault.SupportedFaults;
import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.host.Capability;
import io.raftlock.chaos.host.LoopDisk;
import io.raftlock.chaos.host.NativeTools;
import io.raftlock.chaos.host.ProcessControl;
import io.raftlock.chaos.net.LoopbackNetwork;
import io.raftlock.chaos.net.NetnsNetwork;
import io.raftlock.chaos.net.Network;
import io.raftlock.harness.host.Cleanup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The environment of a run: hosts, the network between them, disks and tools. Closing it removes
 * everything. Owned by the driver's thread.
 */
public final class TestBed implements AutoCloseable {
    /** Name of the host that polls the status of the nodes. */
    static final String WATCH = "watch";

    /** Name of the host of the final client. */
    static final String SWEEP = "sweep";

    private static final long DISK_BYTES = 1L << 30;

    private final Cleanup cleanup;
    private final Network network;
    private final ProcessControl control;
    private final Optional<NativeTools> tools;
    private final boolean canRefuse;
    private final Map<String, LoopDisk> disks = new HashMap<>();

    private TestBed(
            Cleanup cleanup, Capabilities machine, Network network, Optional<NativeTools> tools) {
        this.cleanup = cleanup;
        this.network = network;
        this.tools = tools;
        control = new ProcessControl(cleanup, machine);
        canRefuse = network instanceof LoopbackNetwork || machine.has(Capability.PACKET_REJECTION);
    }

    /** Returns the best layout that the machine supports. */
    public static Layout best(Capabilities machine) {
        return machine.has(Capability.NAMESPACES) && machine.has(Capability.PACKET_FILTER)
                ? Layout.NETNS
                : Layout.LOOPBACK;
    }

    /**
     * Sets up the environment.
     *
     * @param folder of the run
     * @throws IOException if a file cannot be written or no address is free
     * @throws IllegalStateException if the machine does not support the layout
     */
    static TestBed build(
            Layout layout,
            Capabilities machine,
            Path folder,
            List<String> nodes,
            List<String> clients)
            throws IOException {
        Cleanup.afterCrash(Cleanup.defaultFolder());
        Cleanup cleanup = Cleanup.open(Cleanup.defaultFolder());
        try {
            return build(layout, cleanup, machine, folder, nodes, clients);
        } catch (IOException | RuntimeException failure) {
            cleanup.close();
            throw failure;
        }
    }

    private static TestBed build(
            Layout layout,
            Cleanup cleanup,
            Capabilities machine,
            Path folder,
            List<String> nodes,
            List<String> clients)
            throws IOException {
        // Not in the run's folder, because the path of a preloaded library must not contain blanks.
        Optional<NativeTools> tools =
                machine.has(Capability.SHIMS)
                        ? Optional.of(NativeTools.compile(cleanup.folder("tools")))
                        : Optional.empty();
        List<String> others = new ArrayList<>(clients);
        others.add(WATCH);
        others.add(SWEEP);
        TestBed testBed =
                new TestBed(
                        cleanup,
                        machine,
                        network(layout, cleanup, machine, folder, nodes, others),
                        tools);
        if (layout == Layout.NETNS && machine.has(Capability.LOOP_DISKS)) {
            nodes.forEach(node -> testBed.addDisk(node, folder));
        }
        return testBed;
    }

    private static Network network(
            Layout layout,
            Cleanup cleanup,
            Capabilities machine,
            Path folder,
            List<String> nodes,
            List<String> others)
            throws IOException {
        return switch (layout) {
            case NETNS -> {
                List<String> all = new ArrayList<>(nodes);
                all.addAll(others);
                yield NetnsNetwork.create(cleanup, machine, all, folder);
            }
            case LOOPBACK -> LoopbackNetwork.open(folder, nodes, others);
        };
    }

    private void addDisk(String node, Path folder) {
        disks.put(
                node,
                LoopDisk.create(
                        cleanup,
                        tools.orElseThrow(),
                        "disk-" + node,
                        LoopDisk.imageFolder(folder),
                        folder.resolve(node).resolve("disk"),
                        DISK_BYTES));
    }

    Cleanup cleanup() {
        return cleanup;
    }

    Network network() {
        return network;
    }

    boolean canRefuse() {
        return canRefuse;
    }

    ProcessControl control() {
        return control;
    }

    Optional<NativeTools> tools() {
        return tools;
    }

    Optional<LoopDisk> disk(String node) {
        return Optional.ofNullable(disks.get(node));
    }

    /** Returns the faults that a machine supports in a layout. */
    static SupportedFaults possible(Layout layout, Capabilities machine) {
        return switch (layout) {
            case NETNS ->
                    new SupportedFaults(
                            machine,
                            NetnsNetwork.abilities(machine),
                            machine.has(Capability.LOOP_DISKS));
            case LOOPBACK -> new SupportedFaults(machine, LoopbackNetwork.ABILITIES, false);
        };
    }

    @Override
    public void close() {
        try {
            control.close();
            network.close();
        } finally {
            // This also removes the disks, after the processes that use them.
            cleanup.close();
        }
    }
}
