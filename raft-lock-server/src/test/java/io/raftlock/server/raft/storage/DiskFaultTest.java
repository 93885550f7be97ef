package io.raftlock.server.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

class DiskFaultTest {
    private static final String OTHERWISE = "look after the disk";

    @TempDir Path root;

    private String explained(Exception failure) {
        return DiskFault.explain(root.resolve("not/there"), failure, OTHERWISE);
    }

    @Test
    void aDiskThatAcceptsNoWritesIsReportedWithAdvice() {
        assertThat(explained(new FileSystemException("f", null, "No space left on device")))
                .startsWith("(the disk is full, ")
                .endsWith("MiB free): free up space and start the node again");
        assertThat(explained(new RocksDBException("While appending to f: Disk quota exceeded")))
                .startsWith("(the disk quota of the node's user is used up): free up space");
        assertThat(explained(new UncheckedIOException(new IOException("f: Read-only file system"))))
                .startsWith("(the file system is read-only): find out why");
    }

    @Test
    void anyOtherErrorIsReportedAsItIs() {
        assertThat(explained(new IOException("Input/output error")))
                .isEqualTo("(java.io.IOException: Input/output error): " + OTHERWISE);
        assertThat(explained(new IllegalStateException("that"))).endsWith("that): " + OTHERWISE);
    }

    /** This file system never has free space. */
    @Test
    void aFullDiskIsRecognisedInAnyLanguage() {
        Path full = Path.of("/proc/self");
        RocksDBException ofDisk =
                new RocksDBException(
                        "kein Platz",
                        new Status(Status.Code.IOError, Status.SubCode.None, "kein Platz"));
        assertThat(DiskFault.of(full, new IOException("kein Platz"))).isEqualTo(DiskFault.FULL);
        assertThat(DiskFault.of(full, ofDisk)).isEqualTo(DiskFault.FULL);
        assertThat(DiskFault.of(full, new AccessDeniedException("f"))).isNull();
        assertThat(DiskFault.of(full, new RocksDBException("Corruption"))).isNull();
    }
}
