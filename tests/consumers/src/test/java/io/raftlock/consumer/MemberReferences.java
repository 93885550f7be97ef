package io.raftlock.consumer;

import net.bytebuddy.jar.asm.ClassReader;

import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds the methods and fields that a jar uses and a class path lacks. Code that also compiles with
 * an older library may still not link with it, for example if a return type has been narrowed.
 */
final class MemberReferences {
    private static final Set<Integer> FIELD_AND_METHOD_TAGS = Set.of(9, 10, 11);

    private final ClassLoader loader;
    private final Map<Class<?>, Set<String>> members = new HashMap<>();

    private MemberReferences(ClassLoader loader) {
        this.loader = loader;
    }

    static Set<String> missingFrom(List<Path> classPath, Path jar) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        Set<String> missing = new TreeSet<>();
        try (URLClassLoader loader =
                        new URLClassLoader(
                                urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                ZipFile zip = new ZipFile(jar.toFile())) {
            MemberReferences references = new MemberReferences(loader);
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".class")) {
                    references.check(new ClassReader(zip.getInputStream(entry)), missing);
                }
            }
        }
        return missing;
    }

    private void check(ClassReader reader, Set<String> missing) {
        char[] buffer = new char[reader.getMaxStringLength()];
        for (int index = 1; index < reader.getItemCount(); index++) {
            int item = reader.getItem(index);
            if (item > 0 && FIELD_AND_METHOD_TAGS.contains(reader.readByte(item - 1))) {
                String owner = reader.readClass(item, buffer).replace('/', '.');
                int nameAndType = reader.getItem(reader.readUnsignedShort(item + 2));
                String member =
                        reader.readUTF8(nameAndType, buffer)
                                + reader.readUTF8(nameAndType + 2, buffer);
                if (!owner.startsWith("java.") && !owner.startsWith("[") && !has(owner, member)) {
                    missing.add(owner + "." + member);
                }
            }
        }
    }

    private boolean has(String owner, String member) {
        try {
            return membersOf(Class.forName(owner, false, loader)).contains(member);
        } catch (ClassNotFoundException absent) {
            return false;
        }
    }

    /** Returns names followed by descriptors, including those of supertypes. */
    private Set<String> membersOf(Class<?> type) {
        Set<String> found = members.get(type);
        if (found == null) {
            found = declaredIn(type);
            for (Class<?> implemented : type.getInterfaces()) {
                found.addAll(membersOf(implemented));
            }
            if (type != Object.class) {
                found.addAll(membersOf(type.isInterface() ? Object.class : type.getSuperclass()));
            }
            members.put(type, found);
        }
        return found;
    }

    private static Set<String> declaredIn(Class<?> type) {
        Set<String> found = new HashSet<>();
        for (Field field : type.getDeclaredFields()) {
            found.add(field.getName() + field.getType().descriptorString());
        }
        for (Method method : type.getDeclaredMethods()) {
            found.add(
                    method.getName()
                            + descriptor(method.getReturnType(), method.getParameterTypes()));
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            found.add("<init>" + descriptor(void.class, constructor.getParameterTypes()));
        }
        return found;
    }

    private static String descriptor(Class<?> result, Class<?>[] parameters) {
        return MethodType.methodType(result, parameters).descriptorString();
    }
}
