package io.raftlock.cli.run;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The shell of {@code scripts/lib-run.sh}, which stands between the caller and this JVM. It has
 * forked the job already, so that the job inherits all from the caller and nothing from the JVM. It
 * reports {@code signal NAME}, {@code broadcast NAME} and the job's {@code exit CODE} on one pipe,
 * which a thread of this class reads. The job reads its variables from another.
 */
final class Launcher implements JobControl {
    /** The ids of the shell and the job, and the descriptors of the two pipes, with commas. */
    static final String PROPERTY = "raftlock.launcher";

    private static final int MAX_PENDING = 64;

    private final long front;
    private final long job;
    private final Optional<ProcessHandle> jobHandle;
    private final String start;
    private final BlockingQueue<ReceivedSignal> pending = new ArrayBlockingQueue<>(MAX_PENDING);
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean isCatching;
    private volatile boolean isGone;

    private Launcher(long front, long job, String start) {
        this.front = front;
        this.job = job;
        this.start = start;
        jobHandle = ProcessHandle.of(job);
    }

    static Launcher connect(String property) throws IOException {
        String[] parts = property.split(",", -1);
        Launcher launcher =
                new Launcher(
                        Long.parseLong(parts[0]), Long.parseLong(parts[1]), descriptor(parts[3]));
        FileReader events = new FileReader(descriptor(parts[2]), StandardCharsets.US_ASCII);
        Thread reader = new Thread(() -> launcher.read(new BufferedReader(events)), "launcher");
        reader.setDaemon(true);
        reader.start();
        return launcher;
    }

    private static String descriptor(String number) {
        return "/proc/self/fd/" + number;
    }

    private void read(BufferedReader events) {
        try (events) {
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                String value = line.substring(line.indexOf(' ') + 1);
                if (line.startsWith("exit ")) {
                    exitCode.complete(Integer.valueOf(value));
                } else {
                    received(PassedSignal.valueOf(value), line.startsWith("broadcast "));
                }
            }
        } catch (IOException broken) {
            // The same as its end: nothing more will be reported.
        } finally {
            isGone = true;
            exitCode.complete(PassedSignal.KILLED);
        }
    }

    private void received(PassedSignal signal, boolean isBroadcast) {
        if (isCatching) {
            // Like the kernel, it drops signals that arrive faster than they are taken.
            boolean unused = pending.offer(new ReceivedSignal(signal, isBroadcast));
        } else if (signal.isFatal()) {
            System.exit(signal.exitCode());
        }
    }

    @Override
    public boolean keepsArguments() {
        return true;
    }

    @Override
    public void catchSignals() {
        isCatching = true;
    }

    @Override
    public Optional<ReceivedSignal> awaitSignal(Duration longest) throws InterruptedException {
        return Optional.ofNullable(pending.poll(longest.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public State state() {
        Optional<ProcessStat> stat = isGone ? Optional.empty() : ProcessStat.of(front);
        if (stat.isEmpty() || !stat.get().isAlive()) {
            // For good, as another process may get its id.
            isGone = true;
            return State.GONE;
        }
        return stat.get().isStopped() ? State.PAUSED : State.RUNNING;
    }

    @Override
    public Job prepare(Path gate, List<String> command, long token, String lock)
            throws IOException {
        String order = command.size() + " " + token + " " + gate + "\n" + lock + "\n";
        try (OutputStream out = new FileOutputStream(start)) {
            out.write(order.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            // If somebody has killed the job while it waited, its exit code says so.
            if (ProcessStat.of(job).filter(ProcessStat::isAlive).isPresent()) {
                throw failure;
            }
        }
        return new Job(job, () -> jobHandle.ifPresent(ProcessHandle::destroyForcibly), exitCode);
    }

    /** Signals stay caught, so that none keeps the lock from being released. */
    @Override
    public void close() {}
}
