package io.raftlock.spring.boot;

import static io.raftlock.spring.boot.Operand.Plain.UNKNOWN;

import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows operands through the stack and the variables of one method, so that the receiver and the
 * arguments of each call are known. Where paths join, only what they agree on is kept. A loop is
 * followed once, as in its first round. A {@code long} or a {@code double} takes two slots.
 */
final class OperandTracker extends MethodVisitor implements Opcodes {

    /** Gives meaning to the instructions that involve other code. */
    interface Calls {
        /** Returns the result of a call. The first argument is the receiver, if there is one. */
        Operand call(Handle method, List<Operand> arguments);

        /** Returns a new object of the class with this internal name. */
        Operand create(String type);
    }

    private record Frame(List<Operand> stack, Map<Integer, Operand> variables) {
        Frame join(Frame other) {
            Frame joined = new Frame(new ArrayList<>(), new HashMap<>(variables));
            for (int slot = 0; slot < stack.size(); slot++) {
                joined.stack.add(Operand.either(stack.get(slot), other.stack.get(slot)));
            }
            joined.variables.entrySet().retainAll(other.variables.entrySet());
            return joined;
        }
    }

    private final Calls calls;
    private final Map<Label, Frame> jumps = new HashMap<>();

    /** The exception handlers whose range starts or ends at a label. */
    private final Map<Label, List<Label>> handlers = new HashMap<>();

    private final List<Operand> results = new ArrayList<>();
    private List<Operand> stack = new ArrayList<>();
    private Map<Integer, Operand> variables = new HashMap<>();
    private boolean fallsThrough = true;

    OperandTracker(List<Operand> arguments, Calls calls) {
        super(SpringAsmInfo.ASM_VERSION);
        this.calls = calls;
        arguments.forEach(argument -> variables.put(variables.size(), argument));
    }

    /** Returns what the method returns on every path. */
    Operand result() {
        return results.stream().reduce(Operand::either).orElse(UNKNOWN);
    }

    int stackSize() {
        return stack.size();
    }

    private List<Operand> pop(int slots) {
        List<Operand> top = stack.subList(stack.size() - slots, stack.size());
        List<Operand> popped = List.copyOf(top);
        top.clear();
        return popped;
    }

    private void push(Operand operand, int slots) {
        stack.addAll(Collections.nCopies(slots, operand));
    }

    private void jump(Label target, List<Operand> operands) {
        jumps.merge(
                target,
                new Frame(new ArrayList<>(operands), new HashMap<>(variables)),
                Frame::join);
    }

    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, String type) {
        for (Label bound : List.of(start, end)) {
            handlers.computeIfAbsent(bound, label -> new ArrayList<>()).add(handler);
        }
    }

    @Override
    public void visitLabel(Label label) {
        List<Label> catching = handlers.getOrDefault(label, List.of());
        catching.forEach(handler -> jump(handler, List.of(UNKNOWN)));
        if (fallsThrough) {
            jump(label, stack);
        }
        Frame frame = jumps.remove(label);
        if (frame != null) {
            stack = frame.stack;
            variables = frame.variables;
            fallsThrough = true;
        }
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        pop(opcode == GOTO ? 0 : opcode >= IF_ICMPEQ && opcode <= IF_ACMPNE ? 2 : 1);
        jump(target, stack);
        fallsThrough = opcode != GOTO;
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
        visitLookupSwitchInsn(otherwise, new int[0], cases);
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
        pop(1);
        for (Label target : cases) {
            jump(target, stack);
        }
        visitJumpInsn(GOTO, otherwise);
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        switch (opcode) {
            case ALOAD -> push(variables.getOrDefault(variable, UNKNOWN), 1);
            case ILOAD, FLOAD -> push(UNKNOWN, 1);
            case LLOAD, DLOAD -> push(UNKNOWN, 2);
            case LSTORE, DSTORE -> variables.put(variable, pop(2).get(0));
            default -> variables.put(variable, pop(1).get(0));
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int slots = Type.getType(descriptor).getSize();
        if (opcode == GETSTATIC) {
            push(UNKNOWN, slots);
        } else if (opcode == PUTSTATIC) {
            pop(slots);
        } else if (opcode == GETFIELD) {
            // A field of the bean stays unknown, because Spring may inject the proxy into it.
            push(
                    pop(1).get(0) instanceof Operand.Inner inner
                            ? inner.fields.getOrDefault(name, UNKNOWN)
                            : UNKNOWN,
                    slots);
        } else {
            Operand value = pop(slots).get(0);
            if (pop(1).get(0) instanceof Operand.Inner inner
                    && (value.leadsToBean() || inner.fields.containsKey(name))) {
                inner.fields.merge(name, value, Operand::either);
            }
        }
    }

    @Override
    public void visitMethodInsn(
            int opcode, String owner, String name, String descriptor, boolean isInterface) {
        int kind =
                switch (opcode) {
                    case INVOKESTATIC -> H_INVOKESTATIC;
                    case INVOKESPECIAL -> H_INVOKESPECIAL;
                    default -> H_INVOKEVIRTUAL;
                };
        List<Operand> arguments = pop(argumentSlots(descriptor) + (opcode == INVOKESTATIC ? 0 : 1));
        push(
                calls.call(new Handle(kind, owner, name, descriptor, isInterface), arguments),
                Type.getReturnType(descriptor).getSize());
    }

    @Override
    public void visitInvokeDynamicInsn(
            String name, String descriptor, Handle bootstrap, Object... constants) {
        List<Operand> captured = pop(argumentSlots(descriptor));
        boolean isLambda =
                bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                        && captured.stream().anyMatch(Operand::leadsToBean);
        push(
                isLambda ? new Operand.Lambda((Handle) constants[1], captured) : UNKNOWN,
                Type.getReturnType(descriptor).getSize());
    }

    private static int argumentSlots(String descriptor) {
        return (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode == NEW) {
            push(calls.create(type), 1);
        } else if (opcode != CHECKCAST) {
            pop(1);
            push(UNKNOWN, 1);
        }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        push(UNKNOWN, opcode == NEWARRAY ? 0 : 1);
    }

    @Override
    public void visitLdcInsn(Object constant) {
        push(UNKNOWN, constant instanceof Long || constant instanceof Double ? 2 : 1);
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        pop(dimensions - 1);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= DUP && opcode <= DUP2_X2) {
            int copied = opcode >= DUP2 ? 2 : 1;
            int skipped = (opcode - DUP) % 3;
            List<Operand> top = List.copyOf(stack.subList(stack.size() - copied, stack.size()));
            stack.addAll(stack.size() - copied - skipped, top);
        } else if (opcode == SWAP) {
            Collections.swap(stack, stack.size() - 1, stack.size() - 2);
        } else if (opcode == ATHROW || (opcode >= IRETURN && opcode <= RETURN)) {
            if (opcode == ARETURN) {
                results.addAll(pop(1));
            }
            stack.clear();
            fallsThrough = false;
        } else {
            // These produce only numbers and elements of arrays, from operands that are unknown.
            int growth = growthOfStack(opcode);
            pop(Math.max(0, -growth));
            push(UNKNOWN, Math.max(0, growth));
        }
    }

    private static int growthOfStack(int opcode) {
        return switch (opcode) {
            case LCONST_0, LCONST_1, DCONST_0, DCONST_1 -> 2;
            case ACONST_NULL, FCONST_0, FCONST_1, FCONST_2, I2L, I2D, F2L, F2D -> 1;
            case ICONST_M1, ICONST_0, ICONST_1, ICONST_2, ICONST_3, ICONST_4, ICONST_5 -> 1;
            case NOP, LALOAD, DALOAD, ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> 0;
            case I2F, L2D, F2I, D2L, I2B, I2C, I2S -> 0;
            case POP2, LADD, LSUB, LMUL, LDIV, LREM, LAND, LOR, LXOR -> -2;
            case DADD, DSUB, DMUL, DDIV, DREM -> -2;
            case IASTORE, FASTORE, AASTORE, BASTORE, CASTORE, SASTORE, LCMP, DCMPL, DCMPG -> -3;
            case LASTORE, DASTORE -> -4;
            default -> -1;
        };
    }
}
