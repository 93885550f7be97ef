package io.raftlock.cli;

import io.raftlock.json.StoredJson;
import io.raftlock.protocol.StoredSummary;
import io.raftlock.server.config.PrintableText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The option that limits a command to latches, resized semaphores or reservations. */
final class StoredKind {
    @Option(
            names = "--kind",
            paramLabel = "KIND",
            converter = Words.class,
            completionCandidates = Words.class,
            description = "Only one of ${COMPLETION-CANDIDATES}. Default: all.")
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
    static final class Words implements ITypeConverter<StoredSummary.Kind>, Iterable<String> {
        @Override
        public StoredSummary.Kind convert(String text) {
            for (StoredSummary.Kind each : StoredSummary.Kind.values()) {
                if (StoredJson.kind(each).equals(text)) {
                    return each;
                }
            }
            throw new TypeConversionException(
                    "found %s, expected one of %s"
                            .formatted(PrintableText.quoted(text), String.join(", ", this)));
        }

        @Override
        public Iterator<String> iterator() {
            return Stream.of(StoredSummary.Kind.values()).map(StoredJson::kind).iterator();
        }
    }
}
