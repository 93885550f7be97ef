package io.raftlock.server.raft.engine;

import java.lang.reflect.Field;

/** Reflective access to an engine field that has no accessor, or only one that takes a lock. */
record PrivateField(Object owner, Field field) {
    static PrivateField of(Object owner, String name) {
        return of(owner, owner.getClass(), name);
    }

    static PrivateField of(Object owner, Class<?> declaringClass, String name) {
        try {
            Field field = declaringClass.getDeclaredField(name);
            field.setAccessible(true);
            return new PrivateField(owner, field);
        } catch (NoSuchFieldException missing) {
            throw new IllegalStateException("this version of JRaft is not supported", missing);
        }
    }

    /** Returns a field of this field's current value. */
    PrivateField nestedField(String name) {
        return of(get(), name);
    }

    Object get() {
        try {
            return field.get(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    long getLong() {
        return ((Number) get()).longValue();
    }

    void set(Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
