package io.raftlock.maven.resolver;

import org.eclipse.aether.named.NamedLockKey;
import org.eclipse.aether.named.providers.NoopNamedLockFactory;
import org.eclipse.aether.named.support.LockUpgradeNotSupportedException;
import org.eclipse.aether.named.support.NamedLockSupport;

import java.util.Collection;
import java.util.List;

/** Makes the exception by which Resolver knows that a lock cannot be upgraded. */
final class LockUpgrades {
    private LockUpgrades() {}

    /** The exception takes the name from one of Resolver's own locks, so it gets a stand-in. */
    static RuntimeException refusal(String name) {
        try {
            return LockUpgradeNotSupportedException.class
                    .getConstructor(NamedLockSupport.class)
                    .newInstance(standIn(name));
        } catch (ReflectiveOperationException | LinkageError notInThisResolver) {
            return new IllegalStateException(
                    "this thread holds the lock \"%s\" shared; unlock it before locking it exclusively"
                            .formatted(name),
                    notInThisResolver);
        }
    }

    /** Resolver 1.9 asks for a lock by its name, and 2.0 by its keys. */
    private static Object standIn(String name) throws ReflectiveOperationException {
        Object factory = new NoopNamedLockFactory();
        try {
            return factory.getClass().getMethod("getLock", String.class).invoke(factory, name);
        } catch (NoSuchMethodException resolver2) {
            return factory.getClass()
                    .getMethod("getLock", Collection.class)
                    .invoke(factory, List.of(NamedLockKey.of(name)));
        }
    }
}
