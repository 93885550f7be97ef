package io.raftlock.consumer;

import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.Remapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds classes that are missing from jars, even if no example happens to load them. */
final class ClassReferences extends Remapper {
    private static final String PACKAGES = "io/raftlock/";

    private final Set<String> used = new TreeSet<>();
    private final Set<String> present = new TreeSet<>();

    private ClassReferences() {
        super(Opcodes.ASM9);
    }

    /** Returns the raft-lock classes that the jars refer to and do not contain. */
    static Set<String> missingFrom(List<Path> jars) throws IOException {
        ClassReferences references = new ClassReferences();
        for (Path jar : jars) {
            references.read(jar);
        }
        references.used.removeAll(references.present);
        return references.used;
    }

    private void read(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().startsWith(PACKAGES) && entry.getName().endsWith(".class")) {
                    ClassReader reader = new ClassReader(zip.getInputStream(entry).readAllBytes());
                    present.add(reader.getClassName());
                    reader.accept(new ClassRemapper(new ClassWriter(0), this), 0);
                }
            }
        }
    }

    @Override
    public String map(String name) {
        if (name.startsWith(PACKAGES)) {
            used.add(name);
        }
        return name;
    }
}
