package io.raftlock.server.startup;

import io.raftlock.protocol.ProtocolLimits;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.JarURLConnection;
import java.net.URL;
import java.security.CodeSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Preloads the classes of the node and the Raft engine. A new leader uses about 200 classes for the
 * first time, and loading them on demand accounts for more than a third of the time that the
 * cluster is without a leader during a failover.
 */
final class ClassPreloader {
    private static final Logger LOG = LoggerFactory.getLogger(ClassPreloader.class);

    private static final List<String> ONE_CLASS_PER_JAR =
            List.of(
                    ClassPreloader.class.getName(),
                    ProtocolLimits.class.getName(),
                    "com.alipay.sofa.jraft.Node");

    private static final List<String> PACKAGE_PATHS =
            List.of("io/raftlock/protocol/", "io/raftlock/server/", "com/alipay/sofa/jraft/");

    private static final String SUFFIX = ".class";

    private ClassPreloader() {}

    static void load() {
        load(ClassPreloader.class.getClassLoader(), ONE_CLASS_PER_JAR);
    }

    /**
     * Loads the classes under {@link #PACKAGE_PATHS} from the jars that contain the named classes.
     * Skips classes outside jars.
     */
    static void load(ClassLoader loader, List<String> oneClassPerJar) {
        Set<String> locations = new LinkedHashSet<>();
        for (String className : oneClassPerJar) {
            try {
                locations.add(locationOf(loader.loadClass(className)));
            } catch (ClassNotFoundException missing) {
                LOG.debug("{} is not preloaded", className, missing);
            }
        }
        for (String location : locations) {
            try {
                classesIn(location).forEach(name -> load(loader, name));
            } catch (IOException notAJar) {
                LOG.debug("classes in {} are not preloaded", location, notAJar);
            }
        }
    }

    /** Returns the URL of the jar, or of a directory in a jar, that the class is from. */
    private static String locationOf(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        String location = source == null ? "" : String.valueOf(source.getLocation());
        return location.startsWith("jar:") ? location : "jar:" + location + "!/";
    }

    @SuppressWarnings("deprecation") // a class loader's URL need not be a valid URI
    private static List<String> classesIn(String location) throws IOException {
        JarURLConnection connection = (JarURLConnection) new URL(location).openConnection();
        connection.setUseCaches(false);
        String folder = connection.getEntryName() == null ? "" : connection.getEntryName();
        try (JarFile jar = connection.getJarFile();
                Stream<JarEntry> entries = jar.stream()) {
            return entries.map(JarEntry::getName)
                    .filter(file -> file.startsWith(folder))
                    .map(file -> file.substring(folder.length()))
                    .filter(ClassPreloader::shouldPreload)
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .map(file -> file.replace('/', '.'))
                    .toList();
        }
    }

    private static boolean shouldPreload(String file) {
        return file.endsWith(SUFFIX) && PACKAGE_PATHS.stream().anyMatch(file::startsWith);
    }

    private static void load(ClassLoader loader, String name) {
        try {
            // Asking for its constructors links the class, but does not initialise it.
            Constructor<?>[] _ = Class.forName(name, false, loader).getDeclaredConstructors();
        } catch (ClassNotFoundException | LinkageError missingDependency) {
            // Some optional classes of the engine depend on libraries that are absent.
            LOG.debug("{} is not preloaded", name, missingDependency);
        }
    }
}
