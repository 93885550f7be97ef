package io.raftlock.cli.run;

import io.raftlock.thread.Daemons;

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
 * Job control through the {@code scripts/lib-run.sh} shell that wraps this JVM. The shell has
 * already forked the job, so that the job inherits everything from the caller and nothing from the
 * JVM.
 *
 * <p>The shell reports {@code signal NAME}, {@code broadcast NAME} (a signal sent to every process)
 * and the job's {@code exit CODE} on one pipe, which a dedicated thread reads. The job reads its
 * fencing token, lock name and other start parameters from a second pipe.
 */
public final class Launcher implements JobControl {
    /**
     * The system property with the process ids of the shell and the job, and the descriptors of the
     * two pipes, separated by commas.
     */
    private static final String PROPERTY = "raftlock.launcher";

    /** The line with which this process ends its own reading of the events. */
    private static final String END = "end";

    private static final int MAX_PENDING = 64;

    private final long shellPid;
    private final long jobPid;
    private final Optional<ProcessHandle> jobHandle;
    private final String startPipe;
    private final BlockingQueue<ReceivedSignal> pendingSignals =
            new ArrayBlockingQueue<>(MAX_PENDING);
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean isCatchingSignals;
    private volatile boolean isShellGone;
    private boolean wasAskedToStop;

    private Launcher(long shellPid, long jobPid, String startPipe) {
        this.shellPid = shellPid;
        this.jobPid = jobPid;
        this.startPipe = startPipe;
        jobHandle = ProcessHandle.of(jobPid);
    }

    /**
     * Lets signals terminate a process that will run no job. Behind the launcher shell, the JVM
     * receives none until it connects.
     */
    public static void obeySignals() {
        try {
            connect();
        } catch (IOException noShell) {
            // Nobody can report a signal.
        }
    }

    /** Connects to the shell that has started this JVM. */
    public static JobControl connect() throws IOException {
        String property = System.getProperty(PROPERTY);
        if (property == null) {
            throw new IOException("there is no launcher shell");
        }
        String[] parts = property.split(",", -1);
        Launcher launcher =
                new Launcher(
                        Long.parseLong(parts[0]),
                        Long.parseLong(parts[1]),
                        descriptorPath(parts[3]));
        FileReader events = new FileReader(descriptorPath(parts[2]), StandardCharsets.US_ASCII);
        Thread reader =
                Daemons.factory("launcher")
                        .newThread(() -> launcher.readEvents(new BufferedReader(events)));
        reader.start();
        Runtime.getRuntime()
                .addShutdownHook(
                        Daemons.factory("launcher-end")
                                .newThread(() -> endReading(reader, descriptorPath(parts[2]))));
        return launcher;
    }

    /** An exiting JVM waits 300 ms for a thread that is in a system call. */
    private static void endReading(Thread reader, String eventPipe) {
        if (reader.getState() == Thread.State.RUNNABLE) {
            try (OutputStream out = new FileOutputStream(eventPipe)) {
                out.write((END + "\n").getBytes(StandardCharsets.US_ASCII));
            } catch (IOException closed) {
                // The reader has just ended by itself.
            }
        }
    }

    private static String descriptorPath(String number) {
        return "/proc/self/fd/" + number;
    }

    private void readEvents(BufferedReader events) {
        try (events) {
            for (String line = events.readLine();
                    line != null && !line.equals(END);
                    line = events.readLine()) {
                String value = line.substring(line.indexOf(' ') + 1);
                if (line.startsWith("exit ")) {
                    exitCode.complete(Integer.valueOf(value));
                } else {
                    onSignal(ForwardedSignal.valueOf(value), line.startsWith("broadcast "));
                }
            }
        } catch (IOException broken) {
            // Treat it as end of input: no more events will arrive.
        } finally {
            isShellGone = true;
            exitCode.complete(ForwardedSignal.SIGKILL_EXIT_CODE);
        }
    }

    private void onSignal(ForwardedSignal signal, boolean isBroadcast) {
        if (isCatchingSignals) {
            // Like the kernel, drop signals that arrive faster than they are consumed.
            boolean _ = pendingSignals.offer(new ReceivedSignal(signal, isBroadcast));
        } else if (signal.isFatal()) {
            System.exit(signal.exitCode());
        }
    }

    @Override
    public void catchSignals() {
        isCatchingSignals = true;
    }

    @Override
    public Optional<ReceivedSignal> awaitSignal(Duration timeout) throws InterruptedException {
        ReceivedSignal next = pendingSignals.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        wasAskedToStop |= next != null && next.signal().asksToStop();
        return Optional.ofNullable(next);
    }

    @Override
    public boolean wasAskedToStop() {
        return wasAskedToStop;
    }

    @Override
    public State state() {
        Optional<ProcessStat> stat = isShellGone ? Optional.empty() : ProcessStat.of(shellPid);
        if (stat.isEmpty() || !stat.get().isAlive()) {
            // Remember that the shell is gone, because its process id may be reused.
            isShellGone = true;
            return State.GONE;
        }
        return stat.get().isStopped() ? State.PAUSED : State.RUNNING;
    }

    @Override
    public Job prepare(Path gate, List<String> command, long token, String lock)
            throws IOException {
        String startMessage = command.size() + " " + token + " " + gate + "\n" + lock + "\n";
        try (OutputStream out = new FileOutputStream(startPipe)) {
            out.write(startMessage.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            // Ignore the failure if the job was killed while it waited to start, because its exit
            // code reports the kill.
            if (ProcessStat.of(jobPid).filter(ProcessStat::isAlive).isPresent()) {
                throw failure;
            }
        }
        return new Job(jobPid, () -> jobHandle.ifPresent(ProcessHandle::destroyForcibly), exitCode);
    }
}
