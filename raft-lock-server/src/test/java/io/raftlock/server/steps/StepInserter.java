package io.raftlock.server.steps;

import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Makes a method count {@link Steps}: one for each call of it and each turn of a loop. The JDK is
 * not changed. Its work shows where it calls back, as to {@code compareTo} or a lambda, and calls
 * that handle many elements without that are charged for each.
 */
final class StepInserter extends MethodVisitor {
    private static final String STEPS = Type.getInternalName(Steps.class);

    /** As copy constructors, {@code copyOf} and {@code addAll} have. */
    private static final Pattern LAST_PARAMETER_IS_COLLECTION =
            Pattern.compile("Ljava/util/(Collection|List|Set|SortedSet|Map|SortedMap);\\)");

    private static final Set<String> RETURN_A_COPY =
            Set.of("clone", "toArray", "copyOf", "copyOfRange");
    private static final Set<String> SEARCHES =
            Set.of("contains", "indexOf", "lastIndexOf", "remove");

    private final Set<Label> passed = new HashSet<>();

    StepInserter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        step();
    }

    @Override
    public void visitLabel(Label label) {
        passed.add(label);
        super.visitLabel(label);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        if (passed.contains(target)) {
            step();
        }
        super.visitJumpInsn(opcode, target);
    }

    @Override
    public void visitMethodInsn(
            int opcode, String owner, String name, String descriptor, boolean isInterface) {
        boolean isOfJdk = owner.startsWith("java/") || owner.startsWith("[");
        if (isOfJdk) {
            chargeArguments(owner, name, descriptor);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (isOfJdk) {
            chargeResult(name, descriptor);
        }
    }

    private void chargeArguments(String owner, String name, String descriptor) {
        boolean isOfList = owner.endsWith("List");
        if (LAST_PARAMETER_IS_COLLECTION.matcher(descriptor).find()) {
            chargeTopOfStack();
        } else if (name.equals("arraycopy")) {
            super.visitInsn(Opcodes.DUP);
            call("add", "(I)V");
        } else if (isOfList && name.equals("remove") && descriptor.startsWith("(I)")) {
            super.visitInsn(Opcodes.DUP2);
            call("addShift", "(Ljava/util/List;I)V");
        } else if (name.equals("containsValue") || (isOfList && SEARCHES.contains(name))) {
            super.visitInsn(Opcodes.DUP2);
            super.visitInsn(Opcodes.POP);
            call("addSizeOf", "(Ljava/lang/Object;)V");
        }
    }

    private void chargeResult(String name, String descriptor) {
        if (RETURN_A_COPY.contains(name)) {
            chargeTopOfStack();
        } else if (name.equals("stream") && descriptor.endsWith(")Ljava/util/stream/Stream;")) {
            call("counted", "(Ljava/util/stream/Stream;)Ljava/util/stream/Stream;");
        }
    }

    private void chargeTopOfStack() {
        super.visitInsn(Opcodes.DUP);
        call("addSizeOf", "(Ljava/lang/Object;)V");
    }

    private void step() {
        super.visitInsn(Opcodes.ICONST_1);
        call("add", "(I)V");
    }

    private void call(String method, String descriptor) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, STEPS, method, descriptor, false);
    }
}
