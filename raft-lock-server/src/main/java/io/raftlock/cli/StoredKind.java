package io.raftlock.cli;

import io.raftlock.json.StoredJson;
import io.raftlock.protocol.StoredSummary;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.List;

/** The option that limits a command to latches, resized semaphores or reservations. */
final class StoredKind {
    @Option(
            names = "--kind",
            paramLabel = "KIND",
            converter = Words.class,
            completionCandidates = Words.class,
            description = "Only entries of this kind: ${COMPLETION-CANDIDATES}. Default: all.")
    private StoredSummary.@Nullable Kind only;

    boolean isAny() {
        return only == null;
    }

    List<StoredSummary> select(List<StoredSummary> entries) {
        return entries.stream().filter(this::includes).toList();
    }

    boolean includes(StoredSummary entry) {
        return only == null || entry.kind() == only;
    }

    /** The kinds, as they are typed. */
    static final class Words extends WordConverter<StoredSummary.Kind> {
        Words() {
            super(StoredSummary.Kind.values(), StoredJson::kind);
        }
    }
}
