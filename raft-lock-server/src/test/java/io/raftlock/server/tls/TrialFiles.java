package io.raftlock.server.tls;

import io.raftlock.client.TlsOptions;
import io.raftlock.tls.Identity;
import io.raftlock.tls.TlsClient;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** PEM files of an authority and those whom it signs, in a folder. */
record TrialFiles(Path folder, TrialAuthority authority) {
    static final Instant YESTERDAY = Instant.now().minus(Duration.ofDays(1));
    static final Instant TOMORROW = Instant.now().plus(Duration.ofDays(1));

    static TrialFiles in(Path folder) {
        TrialFiles files = new TrialFiles(folder, TrialAuthority.create(YESTERDAY, TOMORROW));
        files.write("ca", files.authority.own());
        return files;
    }

    void write(String name, Identity identity) {
        try {
            Files.createDirectories(folder);
            Files.writeString(certificate(name), TrialAuthority.certificatePem(identity));
            Files.writeString(key(name), TrialAuthority.keyPem(identity));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes a file in one step, so that a node never reads half of it. */
    void replace(Path file, String content) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("draft"), content),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    Path certificate(String name) {
        return folder.resolve(name + ".pem");
    }

    Path key(String name) {
        return folder.resolve(name + ".key");
    }

    /** Writes a key store that has the client's key and trusts this authority. */
    Path store(Identity client, char[] password) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        // An application's store may also contain keys that have nothing to do with TLS.
        store.setKeyEntry("aes", new SecretKeySpec(new byte[16], "AES"), password, null);
        store.setKeyEntry(
                "key", client.key(), password, client.chain().toArray(Certificate[]::new));
        store.setCertificateEntry("authority", authority.own().chain().get(0));
        Path file = folder.resolve("client.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        return file;
    }

    /**
     * Returns the JDK's TLS for a caller that trusts this authority and shows that certificate,
     * unless it is null.
     */
    SSLContext context(Identity shown) throws Exception {
        char[] password = {};
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        if (shown != null) {
            store.setKeyEntry(
                    "key", shown.key(), password, shown.chain().toArray(Certificate[]::new));
        }
        store.setCertificateEntry("authority", authority.own().chain().get(0));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, password);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance(TlsClient.PROTOCOL);
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    Identity node(Instant until) {
        return authority.node("node", List.of(RawCaller.HOST), YESTERDAY, until);
    }

    Identity user(String name) {
        return authority.client(name, YESTERDAY, TOMORROW);
    }

    /** Returns options that trust this authority alone. */
    TlsOptions trusted() {
        return TlsOptions.defaults().authority(certificate("ca"));
    }

    /** Writes the files of a client, and returns options that show them to the given nodes. */
    TlsOptions shownTo(TrialFiles nodes, Identity client) {
        write("client", client);
        return nodes.trusted().certificate(certificate("client"), key("client"));
    }
}
