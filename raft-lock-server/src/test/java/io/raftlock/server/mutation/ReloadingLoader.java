package io.raftlock.server.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Loads the classes whose names match once more, rewritten, and some in a changed version. */
public class ReloadingLoader extends ClassLoader {
    private final String names;
    private final Map<String, byte[]> changed;
    private final UnaryOperator<byte[]> rewrite;

    protected ReloadingLoader(
            String names, Map<String, byte[]> changed, UnaryOperator<byte[]> rewrite) {
        super(ReloadingLoader.class.getClassLoader());
        this.names = names;
        this.changed = changed;
        this.rewrite = rewrite;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.matches(names)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            byte[] bytes =
                    rewrite.apply(changed.containsKey(name) ? changed.get(name) : asBuilt(name));
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    private byte[] asBuilt(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }
}
