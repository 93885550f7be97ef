package io.raftlock.spring.boot;

import io.raftlock.client.TlsOptions;
import io.raftlock.io.UserFile;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ResourceUtils;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Adds certificates to TLS options, from plain paths and from {@code file:} and {@code classpath:}
 * locations. The client reads and reloads files itself. An entry of a jar is read into memory once,
 * so that no key is copied to the disk.
 */
final class CertificateLocations {
    private final ResourceLoader resources;

    @FunctionalInterface
    private interface Parser<T> {
        T parse(byte[] content) throws IOException, GeneralSecurityException;
    }

    CertificateLocations(ResourceLoader resources) {
        this.resources = resources;
    }

    TlsOptions withAuthority(TlsOptions options, String location) {
        Path file = file(location);
        if (file != null) {
            return options.authority(file);
        }
        List<X509Certificate> authorities = read(location, pem -> pem(pem).getCertificates());
        return options.authorities(() -> authorities);
    }

    TlsOptions withCertificate(TlsOptions options, String certificate, String key) {
        Path certificateFile = file(certificate);
        Path keyFile = file(key);
        if (certificateFile != null && keyFile != null) {
            return options.certificate(certificateFile, keyFile);
        }
        Certificate[] chain =
                read(certificate, pem -> pem(pem).getCertificates().toArray(Certificate[]::new));
        PrivateKeyEntry entry = read(key, pem -> new PrivateKeyEntry(privateKey(pem), chain));
        return options.keyEntry(() -> entry);
    }

    /** Settings that should take precedence over the store must be added afterwards. */
    TlsOptions withStore(TlsOptions options, String location, char[] password) {
        Path file = file(location);
        return file == null
                ? read(location, content -> withEntries(options, content, password))
                : options.store(file, password);
    }

    private static TlsOptions withEntries(TlsOptions options, byte[] content, char[] password)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(new ByteArrayInputStream(content), password);
        List<X509Certificate> authorities = new ArrayList<>();
        List<PrivateKeyEntry> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (keys.isEmpty() && store.entryInstanceOf(alias, PrivateKeyEntry.class)) {
                keys.add(
                        (PrivateKeyEntry)
                                store.getEntry(alias, new KeyStore.PasswordProtection(password)));
            } else if (store.isCertificateEntry(alias)) {
                authorities.add((X509Certificate) store.getCertificate(alias));
            }
        }
        TlsOptions trusting =
                authorities.isEmpty() ? options : options.authorities(() -> authorities);
        return keys.isEmpty() ? trusting : trusting.keyEntry(() -> keys.get(0));
    }

    private static PemContent pem(byte[] content) {
        return PemContent.of(new String(content, StandardCharsets.ISO_8859_1));
    }

    private static PrivateKey privateKey(byte[] content) throws GeneralSecurityException {
        PrivateKey key = pem(content).getPrivateKey();
        if (key == null) {
            throw new GeneralSecurityException("it has no private key");
        }
        return key;
    }

    /** Returns the file at the location, or null if the location is not in the file system. */
    private @Nullable Path file(String location) {
        if (!location.startsWith(ResourceUtils.FILE_URL_PREFIX)
                && !location.startsWith(ResourceUtils.CLASSPATH_URL_PREFIX)) {
            return Path.of(location);
        }
        Resource resource = resources.getResource(location);
        try {
            return resource.isFile() ? resource.getFile().toPath() : null;
        } catch (IOException unresolved) {
            throw unusable(location, unresolved);
        }
    }

    private <T> T read(String location, Parser<T> parser) {
        Path file = file(location);
        try (InputStream in =
                file == null
                        ? resources.getResource(location).getInputStream()
                        : Files.newInputStream(file)) {
            byte[] contents = in.readNBytes(UserFile.MAX_MIB << 20);
            if (in.read() >= 0) {
                throw new IOException("it is larger than %s MiB".formatted(UserFile.MAX_MIB));
            }
            return parser.parse(contents);
        } catch (FileNotFoundException | NoSuchFileException missing) {
            throw new InvalidSecurityException(
                    "raft-lock.tls: %s does not exist".formatted(location), missing);
        } catch (IOException | GeneralSecurityException | RuntimeException failure) {
            throw unusable(location, failure);
        }
    }

    private static InvalidSecurityException unusable(String location, Exception cause) {
        return new InvalidSecurityException(
                "raft-lock.tls: %s cannot be used (%s)".formatted(location, cause.getMessage()),
                cause);
    }
}
