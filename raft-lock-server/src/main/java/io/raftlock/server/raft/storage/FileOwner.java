package io.raftlock.server.raft.storage;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The user to whom root hands over the files that it creates, so that a node that runs as that user
 * can use them. In a process of any other user, nothing is handed over.
 */
public final class FileOwner {
    private static final FileOwner ROOT = new FileOwner(0, 0);
    private static final boolean RUNS_AS_ROOT = "root".equals(System.getProperty("user.name"));

    private final int uid;
    private final int gid;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private FileOwner(int uid, int gid) {
        this.uid = uid;
        this.gid = gid;
    }

    /** Returns the owner of the path, or of its nearest parent that exists. */
    public static FileOwner of(Path path) throws IOException {
        if (!RUNS_AS_ROOT || !path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return ROOT;
        }
        Path existing = Disks.nearestExisting(path);
        return new FileOwner(number(existing, "uid"), number(existing, "gid"));
    }

    /** Returns whose node uses the data directory. Root may have made a new one by hand. */
    static FileOwner ofData(Path root) throws IOException {
        Path identity = root.resolve(DataDirectory.IDENTITY);
        FileOwner owner = of(identity);
        return owner.uid != 0 || Files.exists(identity)
                ? owner
                : of(root.toAbsolutePath().resolveSibling("."));
    }

    /** Takes over a file or directory of root's. Links are skipped, as they can lead anywhere. */
    public void take(Path path) throws IOException {
        if ((uid == 0 && gid == 0) || Files.isSymbolicLink(path) || number(path, "uid") != 0) {
            return;
        }
        if (Files.isDirectory(path) || number(path, "nlink") == 1) {
            try {
                Files.setAttribute(path, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
            } catch (FileSystemException notPermitted) {
                // As in a container without capabilities. The file is still whole, and root can use
                // it.
                if (!hasWarned.getAndSet(true)) {
                    LoggerFactory.getLogger(FileOwner.class)
                            .warn(
                                    "new files still belong to root ({}): run chown if another user needs them",
                                    notPermitted.getMessage());
                }
            }
        }
    }

    /** Takes over a data directory with the node's files, and nothing else that is in it. */
    void takeData(Path root) throws IOException {
        if (uid != 0) {
            for (Path file : DataFiles.under(root)) {
                take(file);
            }
            take(root);
        }
    }

    private static int number(Path path, String attribute) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:" + attribute);
    }
}
