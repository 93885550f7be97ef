package io.raftlock.chaos.ledger;

import io.raftlock.harness.host.Unchecked;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;

/**
 * The file with a node's journal. It is closed after it has been read.
 *
 * @param file named by the node and the number of its life
 */
public record JournalFile(Path file) implements JournalSource {
    private static final String SUFFIX = ".journal";

    @Override
    public String name() {
        String name = file.getFileName().toString();
        return name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : name;
    }

    /**
     * @throws UncheckedIOException if the file cannot be read or is no journal
     */
    @Override
    public Iterator<Recorded> open() {
        return Unchecked.get(() -> Journal.open(file));
    }
}
