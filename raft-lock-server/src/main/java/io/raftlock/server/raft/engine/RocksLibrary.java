package io.raftlock.server.raft.engine;

import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.DiskFault;
import io.raftlock.server.raft.storage.Disks;

import org.rocksdb.NativeLibraryLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads RocksDB's native library without leaving a copy on disk. RocksDB's own loader leaks 15 MiB
 * in the temporary directory whenever a process is killed.
 *
 * <p>Windows does not allow a loaded library to be deleted, so on Windows the copy remains until a
 * later process loads the library and deletes the leftover copies.
 */
final class RocksLibrary {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

    /** The name prefix of a copy's directory. The process id and a random number follow. */
    private static final String PREFIX = Disks.SCRATCH_PREFIX + "rocksdb-";

    private static final Pattern COPY_NAME_PATTERN =
            Pattern.compile(Pattern.quote(PREFIX) + "(\\d{1,18})-.*");

    private RocksLibrary() {}

    /**
     * Loads the library if necessary. Must be called before any other use of RocksDB.
     *
     * @param directories where to try unpacking it, in this order
     * @throws NodeStartException if it cannot be loaded from any of them
     */
    static void load(Path... directories) throws NodeStartException {
        List<String> failures = new ArrayList<>();
        for (Path directory : directories) {
            try {
                loadFrom(directory);
                return;
            } catch (IOException | UnsatisfiedLinkError failure) {
                failures.add("%s (%s)".formatted(directory, DiskFault.reason(directory, failure)));
            }
        }
        throw new NodeStartException(
                ("RocksDB's native library cannot be loaded from %s: it needs 15 MiB in a"
                                + " directory that allows executable files; free up space there, or"
                                + " choose another directory with the JVM option"
                                + " -Djava.io.tmpdir=DIRECTORY")
                        .formatted(String.join(" or ", failures)));
    }

    private static void loadFrom(Path directory) throws IOException {
        Path unpackDirectory =
                Files.createTempDirectory(directory, PREFIX + ProcessHandle.current().pid() + "-");
        try {
            NativeLibraryLoader.getInstance().loadLibrary(unpackDirectory.toString());
        } finally {
            // Once loaded, the library does not need its file.
            if (!tryDelete(unpackDirectory)) {
                deleteLeftovers(directory);
            }
        }
    }

    /** Deletes the copies left by dead processes, where permissions allow. */
    static void deleteLeftovers(Path directory) {
        try (DirectoryStream<Path> copies = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path copy : copies) {
                Matcher name = COPY_NAME_PATTERN.matcher(String.valueOf(copy.getFileName()));
                if (name.matches()
                        && Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS)
                        && !isOtherLiveProcess(Long.parseLong(name.group(1)))) {
                    tryDelete(copy);
                }
            }
        } catch (IOException | DirectoryIteratorException failure) {
            LOG.debug("Cannot look for old copies of RocksDB in {}", directory, failure);
        }
    }

    /**
     * Whether another live process has this id. A copy with the current process's id may be left
     * over from a dead process with the same id. Trying to delete it is safe, because Windows
     * refuses to delete the copy that is loaded.
     */
    private static boolean isOtherLiveProcess(long pid) {
        return pid != ProcessHandle.current().pid() && ProcessHandle.of(pid).isPresent();
    }

    private static boolean tryDelete(Path copy) {
        try {
            TemporaryFolder.delete(copy);
            return true;
        } catch (IOException failure) {
            LOG.debug("Cannot delete {}", copy, failure);
            return false;
        }
    }
}
