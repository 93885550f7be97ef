package io.raftlock.chaos.fault;

import io.raftlock.chaos.host.FsShim;
import io.raftlock.chaos.host.LoopDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Faults of the nodes' disks. Owned by the driver's thread. */
final class DiskFaults {
    private static final String WITNESS = "witness";

    private DiskFaults() {}

    /** Delays syncs. */
    static ActiveFault slow(List<FaultTools> hosts, Duration delay) {
        return new Shimmed(
                hosts,
                shim -> shim.syncDelay(delay),
                counts -> counts.syncsDelayed(),
                "syncs were late");
    }

    /** Makes syncs fail, which makes a node exit. */
    static ActiveFault syncErrors(List<FaultTools> hosts) {
        return excused(
                hosts,
                new Shimmed(
                        hosts,
                        shim -> shim.failSyncs(100),
                        counts -> counts.syncsFailed(),
                        "syncs failed"));
    }

    /** Makes writes fail without space on the disk, which makes a node exit. */
    static ActiveFault full(List<FaultTools> hosts) {
        return excused(
                hosts,
                new Shimmed(
                        hosts,
                        shim -> shim.noSpace(100),
                        counts -> counts.writesFailed(),
                        "writes failed"));
    }

    /**
     * Blocks writes until the fault ends: on the node's own disk if there is one, or else in the
     * process.
     */
    static ActiveFault stall(FaultTools host, Duration hold) {
        if (host.disk().isEmpty()) {
            return slow(List.of(host), hold);
        }
        // In a schedule that was written by hand, disk faults can overlap.
        LoopDisk disk = host.disk().get();
        return disk.isRunning() ? new Frozen(disk) : () -> "";
    }

    /**
     * Simulates a power failure: suspends the processes, shuts down their disks, and then kills the
     * processes. They must not run while their disks are off, because a concurrent sync may return
     * successfully and they would acknowledge lost entries. They must not be killed earlier,
     * because the kernel would still write their cached data.
     */
    static ActiveFault powerCut(List<FaultTools> hosts, ProcessFaults processes) {
        // A node that another fault restarts meanwhile finds no disk.
        victims(hosts).forEach(victim -> victim.allowExit(true));
        processes.halt(victims(hosts));
        hosts.forEach(processes::thaw);
        hosts.forEach(host -> host.requireDisk().powerOff());
        List<Long> pids = ProcessFaults.pids(ProcessFaults.running(hosts));
        processes.end(hosts);
        return () -> {
            bringBack(hosts, processes);
            return pids.isEmpty()
                    ? ""
                    : "cut the power of the disks, and killed the processes " + pids;
        };
    }

    /** Makes a disk fail permanently under a running process, until the fault ends. */
    static ActiveFault dead(List<FaultTools> hosts, ProcessFaults processes) {
        victims(hosts).forEach(victim -> victim.allowExit(true));
        hosts.forEach(host -> host.requireDisk().thaw());
        hosts.forEach(host -> host.requireDisk().powerOff());
        return () -> {
            String proof = hosts.stream().allMatch(DiskFaults::fails) ? "all I/O failed" : "";
            bringBack(hosts, processes);
            return proof;
        };
    }

    private static void bringBack(List<FaultTools> hosts, ProcessFaults processes) {
        processes.end(hosts);
        hosts.forEach(host -> host.requireDisk().remount());
        ProcessFaults.start(hosts);
        victims(hosts).forEach(victim -> victim.allowExit(false));
    }

    private static boolean fails(FaultTools host) {
        try {
            write(host.requireDisk().folder().resolve(WITNESS));
            return false;
        } catch (IOException dead) {
            return true;
        }
    }

    private static ActiveFault excused(List<FaultTools> hosts, ActiveFault fault) {
        victims(hosts).forEach(victim -> victim.allowExit(true));
        return () -> {
            String proof = fault.end();
            victims(hosts).forEach(victim -> victim.allowExit(false));
            return proof;
        };
    }

    private static List<Victim> victims(List<FaultTools> hosts) {
        return hosts.stream().map(FaultTools::victim).toList();
    }

    private static void write(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // The file may exist. Without a change there would be nothing to write.
            channel.write(ByteBuffer.wrap(new byte[] {1}));
            channel.force(true);
        }
    }

    private static final class Shimmed implements ActiveFault {
        private final List<FsShim> shims;
        private final ToLongFunction<FsShim.Counts> count;
        private final String what;
        private final long before;

        Shimmed(
                List<FaultTools> hosts,
                Consumer<FsShim> change,
                ToLongFunction<FsShim.Counts> count,
                String what) {
            shims = hosts.stream().map(FaultTools::requireFiles).toList();
            this.count = count;
            this.what = what;
            before = sum();
            shims.forEach(change);
        }

        private long sum() {
            return shims.stream().mapToLong(shim -> count.applyAsLong(shim.counts())).sum();
        }

        @Override
        public String end() {
            shims.forEach(FsShim::heal);
            long times = sum() - before;
            return times > 0 ? times + " " + what : "";
        }
    }

    /** A frozen disk. The duration of a write shows how long it was frozen. */
    private static final class Frozen implements ActiveFault {
        private static final long LEAST_MILLIS = 100;

        private final LoopDisk disk;
        private final CompletableFuture<Long> written;

        Frozen(LoopDisk disk) {
            this.disk = disk;
            disk.freeze();
            written =
                    CompletableFuture.supplyAsync(
                            this::timeOfWriting, Thread.ofPlatform().daemon()::start);
        }

        private long timeOfWriting() {
            long start = System.nanoTime();
            try {
                write(disk.folder().resolve(WITNESS));
            } catch (IOException failed) {
                return 0;
            }
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        }

        @Override
        public String end() {
            disk.thaw();
            long millis = written.completeOnTimeout(0L, 5, TimeUnit.SECONDS).join();
            return millis > LEAST_MILLIS ? "a write took " + millis + " ms" : "";
        }
    }
}
