package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The bytecode of a bean's class, of its supertypes outside the JDK, and of the classes nested in
 * them. A class whose file cannot be read has no code. Owned by one thread.
 */
final class BeanCode {
    private static final int MAJOR_VERSION_OFFSET = 6;
    private static final int SKIP_ALL_BUT_CODE = ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES;

    private final Class<?> bean;
    private final Set<String> types = new LinkedHashSet<>();
    private final Map<String, Optional<ClassReader>> readers = new HashMap<>();
    private final Map<Class<?>, Map<String, Method>> methods = new HashMap<>();
    private @Nullable Set<String> called;

    BeanCode(Class<?> bean) {
        this.bean = bean;
        addWithSupertypes(bean);
    }

    private void addWithSupertypes(@Nullable Class<?> type) {
        if (type != null
                && !type.getName().startsWith("java.")
                && types.add(Type.getInternalName(type))) {
            addWithSupertypes(type.getSuperclass());
            Stream.of(type.getInterfaces()).forEach(this::addWithSupertypes);
        }
    }

    Class<?> bean() {
        return bean;
    }

    /** Returns whether the class with this internal name is part of this code. */
    boolean contains(String name) {
        int nesting = name.lastIndexOf('$');
        return types.contains(name) || (nesting > 0 && contains(name.substring(0, nesting)));
    }

    /** Returns the class with this internal name, or null if it is not part of this code. */
    @Nullable Class<?> load(String name) {
        return contains(name)
                ? ClassUtils.resolveClassName(name.replace('/', '.'), bean.getClassLoader())
                : null;
    }

    /** Returns the method that a call selects in this class, or null if there is none. */
    @Nullable Method select(Class<?> type, Handle call) {
        return methods.computeIfAbsent(type, BeanCode::methodsOf)
                .get(call.getName() + call.getDesc());
    }

    private static Map<String, Method> methodsOf(Class<?> type) {
        Map<String, Method> methods = new HashMap<>();
        Stream<Method> declared =
                Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                        .flatMap(each -> Stream.of(each.getDeclaredMethods()));
        Stream.concat(declared, Stream.of(type.getMethods()))
                .forEach(method -> methods.putIfAbsent(signature(method), method));
        return methods;
    }

    private static String signature(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    /** Passes the code of a method or constructor to the visitor. */
    void visit(Handle method, MethodVisitor visitor) {
        read(
                method.getOwner(),
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public @Nullable MethodVisitor visitMethod(
                            int access, String name, String type, String generic, String[] thrown) {
                        return name.equals(method.getName()) && type.equals(method.getDesc())
                                ? visitor
                                : null;
                    }
                });
    }

    /** Returns whether any of this code calls or refers to a method with this name. */
    boolean calls(String methodName) {
        if (called == null) {
            called = new CalledNames().collect();
        }
        return called.contains(methodName);
    }

    private final class CalledNames extends ClassVisitor {
        private final Set<String> names = new HashSet<>();
        private final Set<String> seen = new HashSet<>(types);
        private final Deque<String> unread = new ArrayDeque<>(types);

        CalledNames() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        Set<String> collect() {
            while (!unread.isEmpty()) {
                read(unread.remove(), this);
            }
            return names;
        }

        @Override
        public void visitInnerClass(String name, String outer, String simpleName, int access) {
            if (contains(name) && seen.add(name)) {
                unread.add(name);
            }
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String caller, String type, String generic, String[] thrown) {
            return new MethodVisitor(api) {
                @Override
                public void visitMethodInsn(
                        int opcode, String owner, String name, String type, boolean isInterface) {
                    // A bridge or an override calls its namesake only when it is called itself.
                    if (!name.equals(caller)) {
                        names.add(name);
                    }
                }

                @Override
                public void visitInvokeDynamicInsn(
                        String name, String type, Handle bootstrap, Object... constants) {
                    for (Object constant : constants) {
                        if (constant instanceof Handle method) {
                            names.add(method.getName());
                        }
                    }
                }
            };
        }
    }

    private void read(String name, ClassVisitor visitor) {
        readers.computeIfAbsent(name, this::open)
                .ifPresent(reader -> reader.accept(visitor, SKIP_ALL_BUT_CODE));
    }

    private Optional<ClassReader> open(String name) {
        try (InputStream file = bean.getResourceAsStream("/" + name + ".class")) {
            if (file == null) {
                return Optional.empty();
            }
            // ASM may refuse a version that it does not know, although the format rarely changes.
            ByteBuffer bytes = ByteBuffer.wrap(file.readAllBytes());
            bytes.putShort(MAJOR_VERSION_OFFSET, (short) Opcodes.V17);
            return Optional.of(new ClassReader(bytes.array()));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
