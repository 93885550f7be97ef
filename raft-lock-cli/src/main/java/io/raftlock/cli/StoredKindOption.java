package io.raftlock.cli;

import io.raftlock.json.StoredJson;
import io.raftlock.protocol.StoredSummary;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.List;

/** The option that limits a command to latches, resized semaphores or reservations. */
final class StoredKindOption {
    @Option(
            names = "--kind",
            paramLabel = "KIND",
            converter = KindConverter.class,
            completionCandidates = KindConverter.class,
            description = "Only entries of this kind: ${COMPLETION-CANDIDATES}. Default: all.")
    private StoredSummary.@Nullable Kind selectedKind;

    /** Whether all kinds are included, because {@code --kind} was not given. */
    boolean isAny() {
        return selectedKind == null;
    }

    List<StoredSummary> select(List<StoredSummary> entries) {
        return entries.stream().filter(this::includes).toList();
    }

    boolean includes(StoredSummary entry) {
        return selectedKind == null || entry.kind() == selectedKind;
    }

    /** Parses kind names. */
    static final class KindConverter extends WordConverter<StoredSummary.Kind> {
        KindConverter() {
            super(StoredSummary.Kind.values(), StoredJson::kind);
        }
    }
}
