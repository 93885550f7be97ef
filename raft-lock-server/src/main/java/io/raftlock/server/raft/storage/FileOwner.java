package io.raftlock.server.raft.storage;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The user who should own a node's files. A process that runs as root transfers the files that it
 * creates to this user, so that the node can use them later. Other processes never change a file's
 * owner.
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

    /**
     * Returns the owner of the path, or of its nearest parent that exists. If this process cannot
     * change owners, returns an instance that does nothing.
     */
    public static FileOwner of(Path path) throws IOException {
        if (!RUNS_AS_ROOT || !path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return ROOT;
        }
        Path existing = Disks.nearestExisting(path);
        return new FileOwner(unixAttribute(existing, "uid"), unixAttribute(existing, "gid"));
    }

    /**
     * Returns the user that the directory's node runs as. This is the owner of the identity file
     * or, if there is none yet, of the directory. If a new directory belongs to the root user, who
     * may have created it manually for the node, the owner of its parent is returned instead.
     */
    static FileOwner ofDataDirectory(Path root) throws IOException {
        Path identity = root.resolve(DataDirectory.IDENTITY);
        FileOwner owner = of(identity);
        return owner.uid != 0 || Files.exists(identity)
                ? owner
                : of(root.toAbsolutePath().resolveSibling("."));
    }

    /**
     * Makes this user the owner of a file or directory that belongs to the root user, as {@code
     * chown} does. Symbolic links and files with several hard links are skipped, because they may
     * refer to unrelated files.
     */
    public void take(Path path) throws IOException {
        if ((uid == 0 && gid == 0)
                || Files.isSymbolicLink(path)
                || unixAttribute(path, "uid") != 0) {
            return;
        }
        if (Files.isDirectory(path) || unixAttribute(path, "nlink") == 1) {
            try {
                Files.setAttribute(path, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
                Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
            } catch (FileSystemException notPermitted) {
                // This happens in a container without capabilities. The file is intact, and root
                // can still use it.
                if (!hasWarned.getAndSet(true)) {
                    LoggerFactory.getLogger(FileOwner.class)
                            .warn(
                                    "new files still belong to root ({}): run chown if another user needs them",
                                    notPermitted.getMessage());
                }
            }
        }
    }

    /**
     * Makes this user the owner of a data directory and of the node's files in it. Other files are
     * left alone.
     */
    void chownDataDirectory(Path root) throws IOException {
        if (uid != 0) {
            for (Path file : DataFiles.listNodeFiles(root)) {
                take(file);
            }
            take(root);
        }
    }

    private static int unixAttribute(Path path, String attribute) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:" + attribute);
    }
}
