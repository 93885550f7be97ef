package io.raftlock.bench.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;

/** Reads what the {@link EntryTimer} of one node has written. Owned by one thread. */
final class EntryTimes {
    private final Path file;
    private int position;

    EntryTimes(Path nodeFolder) {
        file = nodeFolder.resolve(EntryTimer.FILE);
    }

    /** Returns the CPU times, in nanoseconds, of the entries since the last call. */
    LongSummaryStatistics next() throws IOException {
        String text = Files.readString(file);
        // The node may be in the middle of a line.
        int end = text.lastIndexOf('\n') + 1;
        String lines = text.substring(position, end);
        position = end;
        return lines.lines().mapToLong(Long::parseLong).summaryStatistics();
    }
}
