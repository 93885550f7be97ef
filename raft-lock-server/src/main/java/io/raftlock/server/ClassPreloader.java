package io.raftlock.server;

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
 * Loads the classes of the node and its engine before they are needed. A new leader uses some two
 * hundred for the first time: loading them only then takes more than a third of the time in which
 * nobody leads.
 */
final class ClassPreloader {
    private static final Logger LOG = LoggerFactory.getLogger(ClassPreloader.class);

    private static final List<String> ONE_OF_EACH_JAR =
            List.of(
                    ClassPreloader.class.getName(),
                    ProtocolLimits.class.getName(),
                    "com.alipay.sofa.jraft.Node");

    private static final List<String> FOLDERS =
            List.of("io/raftlock/protocol/", "io/raftlock/server/", "com/alipay/sofa/jraft/");

    private static final String SUFFIX = ".class";

    private ClassPreloader() {}

    static void load() {
        load(ClassPreloader.class.getClassLoader(), ONE_OF_EACH_JAR);
    }

    /** Loads all classes from the jars that contain the given ones. Skips classes outside jars. */
    static void load(ClassLoader loader, List<String> oneOfEachJar) {
        Set<String> places = new LinkedHashSet<>();
        for (String one : oneOfEachJar) {
            try {
                places.add(placeOf(loader.loadClass(one)));
            } catch (ClassNotFoundException missing) {
                LOG.debug("{} is not preloaded", one, missing);
            }
        }
        for (String place : places) {
            try {
                classesIn(place).forEach(name -> load(loader, name));
            } catch (IOException noJar) {
                LOG.debug("classes in {} are not preloaded", place, noJar);
            }
        }
    }

    /** Returns the URL of the jar, or of a directory in a jar, that the class is from. */
    private static String placeOf(Class<?> one) {
        CodeSource source = one.getProtectionDomain().getCodeSource();
        String place = source == null ? "" : String.valueOf(source.getLocation());
        return place.startsWith("jar:") ? place : "jar:" + place + "!/";
    }

    private static List<String> classesIn(String place) throws IOException {
        JarURLConnection connection = (JarURLConnection) new URL(place).openConnection();
        connection.setUseCaches(false);
        String folder = connection.getEntryName() == null ? "" : connection.getEntryName();
        try (JarFile open = connection.getJarFile();
                Stream<JarEntry> entries = open.stream()) {
            return entries.map(JarEntry::getName)
                    .filter(file -> file.startsWith(folder))
                    .map(file -> file.substring(folder.length()))
                    .filter(ClassPreloader::isClass)
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .map(file -> file.replace('/', '.'))
                    .toList();
        }
    }

    private static boolean isClass(String file) {
        return file.endsWith(SUFFIX) && FOLDERS.stream().anyMatch(file::startsWith);
    }

    private static void load(ClassLoader loader, String name) {
        try {
            // Asking for its constructors links the class, but does not initialise it.
            Constructor<?>[] unused = Class.forName(name, false, loader).getDeclaredConstructors();
        } catch (ClassNotFoundException | LinkageError incomplete) {
            // The engine has optional parts, for libraries that are absent.
            LOG.debug("{} is not preloaded", name, incomplete);
        }
    }
}
