package io.raftlock.server.steps;

import io.raftlock.server.mutation.ReloadingLoader;

import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;

/** Loads the project's classes once more, so that they count their {@link Steps}. */
public final class CountingLoader extends ReloadingLoader {

    public CountingLoader(Map<String, byte[]> changed) {
        super("io[.]raftlock[.](?!server[.]steps[.]Steps$).*", changed, CountingLoader::counting);
    }

    /** Calls a static method of this loader's version of a class, and returns what it has found. */
    public List<String> findings(Class<?> type, String method, String argument)
            throws ReflectiveOperationException {
        Method check = loadClass(type.getName()).getDeclaredMethod(method, String.class);
        check.setAccessible(true); // One package in two loaders is two packages.
        return ((List<?>) check.invoke(null, argument)).stream().map(String.class::cast).toList();
    }

    private static byte[] counting(byte[] original) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        ClassVisitor inserter =
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access,
                            String name,
                            String descriptor,
                            String signature,
                            String[] exceptions) {
                        return new StepInserter(
                                super.visitMethod(access, name, descriptor, signature, exceptions));
                    }
                };
        new ClassReader(original).accept(inserter, 0);
        return writer.toByteArray();
    }
}
