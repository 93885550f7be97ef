package io.raftlock.embedded;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLConnection;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;

/**
 * Loads the node and its libraries, which this module's jar carries in a directory. So a node has
 * its own Netty, and the program has another. Nothing is unpacked, and the jar may itself be in
 * another one.
 */
@SuppressWarnings("deprecation") // only the constructors of URL keep the handler of a nested jar
final class NodeClassLoader extends ClassLoader {
    private static final String DIRECTORY = "META-INF/raft-lock/";

    /** A file that is there if the node is. */
    private static final String NODE = DIRECTORY + "io/raftlock/host/HostedNode.class";

    /** Begins the name of RocksDB's native library. */
    private static final String ROCKSDB = "librocksdbjni-";

    static {
        registerAsParallelCapable();
    }

    private final URL root;
    private final ProtectionDomain origin;

    /** Kept open: connections to the URL of a class may open the whole jar each time. */
    private final @Nullable JarFile jar;

    private NodeClassLoader(URL root, @Nullable JarFile jar, ClassLoader program) {
        super("raft-lock-node", new SharedClasses(program));
        this.root = root;
        this.origin =
                new ProtectionDomain(
                        new CodeSource(root, (CodeSigner[]) null),
                        NodeClassLoader.class.getProtectionDomain().getPermissions());
        this.jar = jar;
    }

    /**
     * Returns a new loader.
     *
     * @param program the class loader of this module, where it finds the node
     */
    static NodeClassLoader of(ClassLoader program) {
        URL node = program.getResource(NODE);
        if (node == null) {
            throw new IllegalStateException(
                    "the class path has raft-lock-embedded without its directory %s: use its jar"
                            .formatted(DIRECTORY));
        }
        try {
            URLConnection connection = node.openConnection();
            connection.setUseCaches(false);
            JarFile jar = connection instanceof JarURLConnection in ? in.getJarFile() : null;
            String text = node.toExternalForm();
            URL root = new URL(node, text.substring(0, text.length() - NODE.length()) + DIRECTORY);
            NodeClassLoader loader = new NodeClassLoader(root, jar, program);
            loader.defineVersion();
            return loader;
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + node, failure);
        }
    }

    /** The node takes its version from the package of its metrics. */
    private void defineVersion() throws IOException {
        try (InputStream in = open(JarFile.MANIFEST_NAME)) {
            if (in != null) {
                String version =
                        new Manifest(in)
                                .getMainAttributes()
                                .getValue(Attributes.Name.IMPLEMENTATION_VERSION);
                definePackage(
                        "io.raftlock.server.metrics", null, null, null, null, version, null, null);
            }
        }
    }

    /** Prefers the node's own classes. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null && !name.startsWith("java.")) {
                loaded = define(name);
            }
            return loaded == null ? super.loadClass(name, resolve) : loaded;
        }
    }

    private @Nullable Class<?> define(String name) throws ClassNotFoundException {
        try (InputStream in = open(name.replace('.', '/') + ".class")) {
            if (in == null) {
                return null;
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length, origin);
        } catch (IOException failure) {
            throw new ClassNotFoundException(name, failure);
        }
    }

    private @Nullable InputStream open(String file) throws IOException {
        if (jar == null) {
            try {
                return new URL(root, file).openStream();
            } catch (FileNotFoundException missing) {
                return null;
            }
        }
        ZipEntry entry = jar.getEntry(DIRECTORY + file);
        return entry == null ? null : jar.getInputStream(entry);
    }

    @Override
    protected @Nullable URL findResource(String name) {
        try (InputStream in = open(name)) {
            return in == null ? null : new URL(root, name);
        } catch (MalformedURLException notAFile) {
            return null;
        } catch (IOException unreadable) {
            return null;
        }
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        URL found = findResource(name);
        return Collections.enumeration(found == null ? List.of() : List.of(found));
    }

    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        try {
            InputStream own = open(name);
            if (own == null) {
                return super.getResourceAsStream(name);
            }
            return name.startsWith(ROCKSDB) ? withPrivateSymbols(own) : own;
        } catch (IOException unreadable) {
            return null;
        }
    }

    private static InputStream withPrivateSymbols(InputStream library) throws IOException {
        try (library) {
            byte[] bytes = library.readAllBytes();
            NativeSymbols.makePrivate(bytes, "rocksdb");
            return new ByteArrayInputStream(bytes);
        }
    }
}
