package io.raftlock.spring.boot;

import static io.raftlock.spring.boot.Operand.Plain.BEAN;
import static io.raftlock.spring.boot.Operand.Plain.UNKNOWN;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.asm.Handle;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.core.annotation.AnnotatedElementUtils;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the {@link Locked} methods that one entry point of a bean calls on {@code this}. It follows
 * the bean through the {@link BeanCode}, and leaves out whatever may run under a lock that the code
 * acquires by itself.
 */
final class BareCallSearch implements OperandTracker.Calls {
    /** These bound the search in code that wraps its lambdas recursively. */
    private static final int MAX_DEPTH = 32;

    private static final int MAX_VISITS = 2_000;

    /**
     * The methods that are known to run a callback without taking a lock. Any other, such as the
     * client's {@code run} or a helper of the application, may take one.
     */
    private static final Pattern RUNS_UNLOCKED =
            Pattern.compile("(java|jakarta|kotlinx?|org/springframework)/(?!.*Lock).*");

    private static final Pattern ACQUIRES_OR_CHECKS =
            Pattern.compile(
                    "lock(With|Interruptibly)?|(tryLock|acquire|tryAcquire|isHeld|fencingToken).*");

    private record Visit(Handle method, List<Operand> arguments) {}

    private final BeanCode code;
    private final Executable entry;
    private final Map<Visit, Operand> results = new HashMap<>();
    private final Set<Method> found = new LinkedHashSet<>();
    private int depth;
    private boolean mayHoldLock;

    private BareCallSearch(BeanCode code, Executable entry) {
        this.code = code;
        this.entry = entry;
    }

    static Set<Method> from(Executable entry, BeanCode code) {
        BareCallSearch search = new BareCallSearch(code, entry);
        // The caller can run a callback that it gets back, such as the result of a @Bean method.
        search.run(search.follow(handleOf(entry), List.of(BEAN)));
        return search.found;
    }

    private static Handle handleOf(Executable code) {
        String owner = Type.getInternalName(code.getDeclaringClass());
        return code instanceof Method method
                ? handle(owner, method.getName(), Type.getMethodDescriptor(method))
                : handle(owner, "<init>", Type.getConstructorDescriptor((Constructor<?>) code));
    }

    private static Handle handle(String owner, String name, String descriptor) {
        return new Handle(Opcodes.H_INVOKESPECIAL, owner, name, descriptor, false);
    }

    private Operand follow(Handle method, List<Operand> arguments) {
        Visit visit = new Visit(method, arguments);
        if (depth < MAX_DEPTH
                && results.size() < MAX_VISITS
                && results.putIfAbsent(visit, UNKNOWN) == null) {
            OperandTracker tracker = new OperandTracker(arguments, this);
            depth++;
            code.visit(method, tracker);
            depth--;
            // Spring can replace a method that returns this, as it does with @Lookup.
            results.put(visit, tracker.result() == BEAN ? UNKNOWN : tracker.result());
        }
        return results.getOrDefault(visit, UNKNOWN);
    }

    @Override
    public Operand create(String name) {
        Class<?> type = code.load(name);
        return type == null || type.isAssignableFrom(code.bean())
                ? UNKNOWN
                : new Operand.Inner(type);
    }

    @Override
    public Operand call(Handle call, List<Operand> arguments) {
        mayHoldLock = mayHoldLock || (impliesLock(call) && !code.contains(call.getOwner()));
        if (mayHoldLock || arguments.stream().noneMatch(Operand::leadsToBean)) {
            return UNKNOWN;
        }
        Operand receiver = call.getTag() == Opcodes.H_INVOKESTATIC ? null : arguments.get(0);
        if (call.getName().equals("<init>") && code.contains(call.getOwner())) {
            return follow(call, arguments);
        }
        Method method = select(call, receiver);
        Handle target = method == null ? call : handleOf(method);
        if (method == null || !code.contains(target.getOwner())) {
            leave(target, receiver, arguments);
            return UNKNOWN;
        }
        if (receiver == BEAN && isLockedAndNotEntry(method)) {
            found.add(method);
            return UNKNOWN;
        }
        return follow(target, arguments);
    }

    /** Returns whether the call may acquire a distributed lock, or check that one is held. */
    private static boolean impliesLock(Handle call) {
        return switch (call.getOwner()) {
            // The client's lock(name) only looks one up.
            case "io/raftlock/client/RaftLockClient" -> call.getDesc().contains("LockGrant");
            case "java/util/concurrent/locks/ReentrantLock" -> false;
            case "io/raftlock/client/LockGrant",
                    "io/raftlock/spring/boot/LockedGuards",
                    "io/raftlock/spring/boot/LockedToken" ->
                    true;
            default ->
                    ACQUIRES_OR_CHECKS.matcher(call.getName()).matches()
                            || call.getDesc().contains("LockGrant");
        };
    }

    /**
     * Returns the method that a call runs, if that is certain. The receiver of a static is null.
     */
    private @Nullable Method select(Handle call, @Nullable Operand receiver) {
        if (receiver == UNKNOWN || receiver instanceof Operand.Lambda) {
            return null;
        }
        Class<?> owner = code.load(call.getOwner());
        Method named = owner == null ? null : code.select(owner, call);
        if (receiver == null
                || call.getTag() == Opcodes.H_INVOKESPECIAL
                || (named != null && Modifier.isPrivate(named.getModifiers()))) {
            return named;
        }
        return code.select(
                receiver instanceof Operand.Inner inner ? inner.type : code.bean(), call);
    }

    /** Recursion, and a call of the overridden method, are part of the entry point. */
    private boolean isLockedAndNotEntry(Method method) {
        return !method.isBridge()
                && AnnotatedElementUtils.hasAnnotation(method, Locked.class)
                && !AopUtils.getMostSpecificMethod(method, code.bean()).equals(entry);
    }

    /** Handles a call of code that is not the bean's. */
    private void leave(Handle call, @Nullable Operand receiver, List<Operand> arguments) {
        boolean isConstructor = call.getName().equals("<init>");
        if (isConstructor
                && receiver instanceof Operand.Inner reference
                && call.getOwner().startsWith("kotlin/jvm/internal/")
                && arguments.contains(BEAN)) {
            // Kotlin keeps the object of this::pay in a field of its own library.
            reference.fields.put("receiver", BEAN);
        }
        if (!RUNS_UNLOCKED.matcher(call.getOwner() + "." + call.getName()).matches()) {
            return;
        }
        if (receiver != null && !isConstructor && !call.getOwner().equals("java/lang/Object")) {
            run(receiver);
        }
        int slot = receiver == null ? 0 : 1;
        for (Type parameter : Type.getArgumentTypes(call.getDesc())) {
            // A method that accepts any object, as a collection does, cannot run it.
            if (!parameter.equals(Type.getType(Object.class)) && slot < arguments.size()) {
                run(arguments.get(slot));
            }
            slot += parameter.getSize();
        }
    }

    private void run(Operand callback) {
        if (callback instanceof Operand.Lambda lambda) {
            if (lambda.body().getTag() != Opcodes.H_NEWINVOKESPECIAL) {
                Operand unused = call(lambda.body(), lambda.captured());
            }
        } else if (callback instanceof Operand.Inner inner && inner.leadsToBean()) {
            for (Method method : inner.type.getDeclaredMethods()) {
                if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0) {
                    Operand unused = follow(handleOf(method), List.of(inner));
                }
            }
        }
    }
}
