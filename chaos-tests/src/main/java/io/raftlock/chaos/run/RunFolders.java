package io.raftlock.chaos.run;

import io.raftlock.chaos.report.Report;
import io.raftlock.harness.host.Folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** Manages the folders of runs. */
final class RunFolders {
    private static final Set<String> KEPT = Set.of(ChaosRun.SCHEDULE, Report.FILE);

    private RunFolders() {}

    /** Deletes everything but the report and the schedule, for a run that found nothing. */
    static void thin(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            for (Path each : all.filter(file -> !isKept(file)).toList()) {
                Folders.delete(each);
            }
        }
    }

    private static boolean isKept(Path file) {
        return KEPT.contains(file.getFileName().toString());
    }

    /** Deletes a run's folder from an earlier build, and returns its path. */
    static Path fresh(Path folder, String name) throws IOException {
        Path own = folder.resolve(name);
        Folders.delete(own);
        return own;
    }
}
