package io.raftlock.bench.scale;

import io.raftlock.server.raft.EntryObserver;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Runs inside a node, and writes the thread CPU time of each log entry to a file in the node's
 * working directory: a line of nanoseconds for each. It uses no other class of this module.
 */
public final class EntryTimer implements EntryObserver {
    static final String FILE = "entry-cpu-nanos";

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Writer out;
    private long startNanos;

    public EntryTimer() throws IOException {
        out = Files.newBufferedWriter(Path.of(FILE));
    }

    /** Fills a folder so that a node with it on its class path loads this observer. */
    static void install(Path classes) throws IOException {
        String name = EntryTimer.class.getName();
        String resource = name.replace('.', '/') + ".class";
        Path copy = classes.resolve(resource);
        Files.createDirectories(copy.getParent());
        try (InputStream in = EntryTimer.class.getResourceAsStream("/" + resource)) {
            Files.write(copy, Objects.requireNonNull(in, resource).readAllBytes());
        }
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve(EntryObserver.class.getName()), name);
    }

    @Override
    public void beforeEntry(long index) {
        startNanos = threads.getCurrentThreadCpuTime();
    }

    @Override
    public void applied(long index, long term, ByteBuffer entry) {}

    @Override
    public void afterEntry(long index) {
        long nanos = threads.getCurrentThreadCpuTime() - startNanos;
        try {
            out.append(Long.toString(nanos)).append('\n').flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
