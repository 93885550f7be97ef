package io.raftlock.chaos.fault;

import io.raftlock.chaos.host.FsShim;
import io.raftlock.chaos.host.LoopDisk;
import io.raftlock.chaos.host.ProcessControl;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Faults of processes as a whole. Owned by the driver's thread. */
final class ProcessFaults {
    private static final Duration STOP_BOUND = Duration.ofSeconds(12);

    private final ProcessControl control;

    ProcessFaults(ProcessControl control) {
        this.control = control;
    }

    /** Kills running processes, and restarts them when the fault ends. */
    ActiveFault kill(List<FaultTools> hosts) {
        return kill(hosts, () -> {});
    }

    /**
     * Kills running processes, and restarts them when the fault ends.
     *
     * @param beforeStart additional action before the restart
     */
    ActiveFault kill(List<FaultTools> hosts, Runnable beforeStart) {
        List<FaultTools> killed = running(hosts);
        List<Long> pids = pids(killed);
        end(killed);
        return () -> {
            beforeStart.run();
            start(killed);
            return pids.isEmpty() ? "" : "killed the processes " + pids;
        };
    }

    /** Kills running processes. Resumes suspended ones first, because they could not exit. */
    void end(List<FaultTools> hosts) {
        // Also the disk of a node that is down: the caller may write to it, and would block.
        hosts.forEach(this::thaw);
        running(hosts).forEach(host -> host.victim().kill());
    }

    /** Starts stopped processes. */
    static void start(List<FaultTools> hosts) {
        hosts.stream()
                .map(FaultTools::victim)
                .filter(victim -> !victim.isRunning())
                .forEach(Victim::start);
    }

    /** Thaws a process and its disk if they are frozen. */
    void thaw(FaultTools host) {
        Victim victim = host.victim();
        if (victim.isRunning() && control.isFrozen(victim.pid())) {
            control.thaw(victim.pid());
        }
        host.disk().ifPresent(LoopDisk::thaw);
    }

    static List<FaultTools> running(List<FaultTools> hosts) {
        return hosts.stream().filter(host -> host.victim().isRunning()).toList();
    }

    static List<Long> pids(List<FaultTools> running) {
        return running.stream().map(host -> host.victim().pid()).toList();
    }

    /** Stops running processes regularly, and restarts them when the fault ends. */
    ActiveFault stop(List<FaultTools> hosts) {
        List<FaultTools> stopped = running(hosts);
        List<Long> pids = pids(stopped);
        stopped.forEach(host -> host.victim().stop());
        return () -> {
            // A process that another fault has started since was not asked to stop.
            List<String> ends =
                    stopped.stream()
                            .filter(host -> pids.contains(host.victim().pid()))
                            .map(this::awaitEnd)
                            .toList();
            start(stopped);
            return ends.isEmpty() ? "" : "stopped, with the exit codes " + ends;
        };
    }

    /**
     * Waits for the exit of a process. Resumes it first, because another fault may have suspended
     * it.
     */
    private String awaitEnd(FaultTools host) {
        Victim victim = host.victim();
        if (victim.isRunning()) {
            thaw(host);
            control.resume(victim.pid());
        }
        try {
            return Integer.toString(victim.awaitEnd(STOP_BOUND));
        } catch (IllegalStateException late) {
            end(List.of(host));
            return "none within " + STOP_BOUND.toSeconds() + " s";
        }
    }

    /** Suspends running processes by a signal. */
    ActiveFault pause(List<Victim> victims) {
        return new Standing(victims, pid -> control.signal(pid, "STOP"), control::resume);
    }

    /** Suspends running processes that will be killed next. */
    void halt(List<Victim> victims) {
        victims.stream()
                .filter(Victim::isRunning)
                .forEach(victim -> control.signal(victim.pid(), "STOP"));
    }

    /** Suspends running processes by the cgroup freezer. */
    ActiveFault freeze(List<Victim> victims) {
        return new Standing(victims, control::freeze, control::thaw);
    }

    /** Limits running processes to a share of a processor, in percent. */
    ActiveFault starve(List<Victim> victims, int percent) {
        List<Long> pids = victims.stream().filter(Victim::isRunning).map(Victim::pid).toList();
        pids.forEach(pid -> control.cpuPercent(pid, percent));
        return () -> {
            long millis = pids.stream().mapToLong(pid -> control.throttled(pid).toMillis()).sum();
            pids.forEach(control::unlimited);
            return millis > 0 ? "kept from running for " + millis + " ms" : "";
        };
    }

    /** Blocks the output of a node, like a log collector that is stuck. */
    static ActiveFault blockLog(FaultTools host) {
        FsShim shim = host.requireFiles();
        long before = shim.outputsHeld();
        shim.blockOutput(true);
        return () -> {
            shim.blockOutput(false);
            return shim.outputsHeld() > before ? "a write of its log output was blocked" : "";
        };
    }

    private final class Standing implements ActiveFault {
        private final List<Victim> victims;
        private final List<Long> pids;
        private final List<String> states = new ArrayList<>();
        private final LongConsumer resume;

        Standing(List<Victim> all, LongConsumer pause, LongConsumer resume) {
            victims = all.stream().filter(Victim::isRunning).toList();
            pids = victims.stream().map(Victim::pid).toList();
            this.resume = resume;
            pids.forEach(pause::accept);
            pids.forEach(pid -> states.add(stateOf(pid)));
        }

        private String stateOf(long pid) {
            return pid
                    + (control.isFrozen(pid) ? " is frozen" : " is in state " + control.state(pid));
        }

        @Override
        public String end() {
            for (int i = 0; i < pids.size(); i++) {
                // If another fault has killed it meanwhile, this is another process.
                if (victims.get(i).isRunning() && victims.get(i).pid() == pids.get(i)) {
                    resume.accept(pids.get(i));
                }
            }
            boolean allStood =
                    states.stream()
                            .allMatch(state -> state.endsWith("frozen") || state.endsWith("T"));
            return allStood ? String.join(", ", states) : "";
        }
    }
}
