package io.raftlock.server.format;

import io.raftlock.server.lock.Snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** A digest of the state: nodes with equal states have equal digests. */
public final class StateDigest {
    private static final int DIGEST_BYTES = 8;

    private StateDigest() {}

    /** Returns the digest as 16 hexadecimal characters. */
    public static String of(Snapshot snapshot) {
        MessageDigest sha256 = sha256();
        try {
            SnapshotCodec.write(
                    snapshot, new DigestOutputStream(OutputStream.nullOutputStream(), sha256));
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to a null stream failed", impossible);
        }
        return HexFormat.of().formatHex(sha256.digest(), 0, DIGEST_BYTES);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }
}
