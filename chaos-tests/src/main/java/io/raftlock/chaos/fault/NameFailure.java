package io.raftlock.chaos.fault;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Makes name look-ups fail, like a name server that is down. A JVM reads its hosts file for each
 * look-up, so that file is replaced by a named pipe, which ends without any content. Owned by the
 * driver's thread.
 */
final class NameFailure implements ActiveFault {
    /** Time for readers to see the end of the pipe before it is opened again. */
    private static final long CLOSED_MILLIS = 10;

    private static final long END_SECONDS = 5;

    private final List<Path> hostsFiles;
    private final Path pipe;
    private final CountDownLatch over = new CountDownLatch(1);
    private final CompletableFuture<Boolean> hasFailedLookUp;

    /**
     * Begins the fault, unless look-ups already fail.
     *
     * @param hostsFiles distinct files in one directory
     * @param timeout longest time that a look-up takes to fail
     */
    static ActiveFault begin(List<Path> hostsFiles, Duration timeout) {
        return hostsFiles.stream().allMatch(Files::isRegularFile)
                ? new NameFailure(hostsFiles, timeout)
                : () -> "";
    }

    private NameFailure(List<Path> hostsFiles, Duration timeout) {
        this.hostsFiles = List.copyOf(hostsFiles);
        pipe = withSuffix(hostsFiles.get(0), ".pipe");
        Programs.check(List.of("mkfifo", pipe.toString()), "");
        hasFailedLookUp =
                CompletableFuture.supplyAsync(
                        () -> failLookUps(timeout), NameFailure::runOnNewThread);
        hostsFiles.forEach(file -> Unchecked.run(() -> replaceWithPipe(file)));
    }

    private static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "name-failure");
        thread.setDaemon(true);
        thread.start();
    }

    private void replaceWithPipe(Path file) throws IOException {
        Files.createLink(withSuffix(file, ".saved"), file);
        Files.move(Files.createLink(withSuffix(file, ".next"), pipe), file, ATOMIC_MOVE);
    }

    /** Runs until the fault ends, and returns whether anybody looked a name up. */
    @SuppressWarnings("try") // Opening and closing the pipe is all that its readers need.
    private boolean failLookUps(Duration timeout) {
        boolean hasFailed = false;
        try {
            do {
                // Opening the pipe blocks until it has a reader.
                try (OutputStream _ = Files.newOutputStream(pipe, StandardOpenOption.WRITE)) {
                    hasFailed |= over.getCount() > 0;
                    over.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
                }
            } while (!over.await(CLOSED_MILLIS, TimeUnit.MILLISECONDS));
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException("cannot serve " + pipe, failure);
        }
        return hasFailed;
    }

    @Override
    public String end() {
        return Unchecked.get(this::restore) ? "look-ups failed" : "";
    }

    @SuppressWarnings("try") // Being open is what ends the wait for the other end of the pipe.
    private boolean restore() throws IOException {
        for (Path file : hostsFiles) {
            Files.move(withSuffix(file, ".saved"), file, ATOMIC_MOVE);
        }
        over.countDown();
        try (RandomAccessFile _ = new RandomAccessFile(pipe.toFile(), "rw")) {
            return hasFailedLookUp.orTimeout(END_SECONDS, TimeUnit.SECONDS).join();
        } finally {
            Files.delete(pipe);
        }
    }

    private static Path withSuffix(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }
}
