package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.spring.boot.CallsOnThisSamples.Direct;
import io.raftlock.spring.boot.CallsOnThisSamples.Right;
import io.raftlock.spring.boot.CallsOnThisSamples.Wrong;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.OverridingClassLoader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which calls of a bean's own locked methods keep the application from starting. */
@ExtendWith(OutputCaptureExtension.class)
class CallsOnThisTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                    .withPropertyValues(TestNode.property());

    private static Stream<Class<?>> samplesIn(Class<?> group) {
        return Stream.of(group.getClasses())
                .filter(type -> !Modifier.isAbstract(type.getModifiers()));
    }

    static Stream<Class<?>> wrong() {
        return samplesIn(Wrong.class);
    }

    static Stream<Class<?>> right() {
        return samplesIn(Right.class);
    }

    @ParameterizedTest
    @MethodSource("wrong")
    void aCallWithoutTheLockIsFound(Class<?> bean) {
        assertThat(CallsOnThis.in(bean).problems())
                .singleElement()
                .asString()
                .containsSubsequence(".pay runs without its lock", ".entry calls it on this");
    }

    @ParameterizedTest
    @MethodSource("right")
    void aCallThatMayHaveTheLockIsAccepted(Class<?> bean) {
        assertThat(CallsOnThis.in(bean).problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theApplicationStopsWithCallerCalleeAndRemedies(boolean isLazy) {
        runner.withBean(Direct.class, Direct::new, bean -> bean.setLazyInit(isLazy))
                .run(
                        context ->
                                assertThat(context)
                                        .getFailure()
                                        .hasMessageContainingAll(
                                                "Orders.pay",
                                                "Direct.entry",
                                                "another bean",
                                                "@Lazy",
                                                "client.lock(name).run",
                                                "allowCallsOnThis"));
    }

    @Test
    void withoutStrictTheCallIsLoggedOnce(CapturedOutput output) {
        runner.withPropertyValues("raft-lock.strict=false")
                .withBean("one", Direct.class)
                .withBean("two", Direct.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output).containsOnlyOnce("Direct.entry calls it on this");
    }

    static class Final {
        public final Object entry() {
            return token();
        }

        @Locked("final")
        public Object token() {
            return LockedToken.current();
        }
    }

    @Test
    void aFinalMethodIsAcceptedBecauseItsCallsGoThroughTheProxy() {
        runner.withBean(Final.class)
                .run(context -> assertThat(context.getBean(Final.class).entry()).isNotNull());
    }

    static class WithLazyReference {
        @Autowired @Lazy WithLazyReference self;

        public Object entry() {
            return self.token();
        }

        @Locked("lazy")
        public Object token() {
            return LockedToken.current();
        }
    }

    @Test
    void theLazyReferenceThatTheMessageSuggestsTakesTheLock() {
        runner.withBean(WithLazyReference.class)
                .run(
                        context ->
                                assertThat(context.getBean(WithLazyReference.class).entry())
                                        .isNotNull());
    }

    @ParameterizedTest
    @CsvSource({
        "orders, orders, true",
        "orders, order, false",
        "orders, orders/#{#id}, false",
        "orders/7, orders/#{#id}, true",
        "orders/#{#a}, orders/#{#b}/x, true",
        "orders/#{#a}, accounts/#{#a}, false",
        "#{#a}/orders, #{#a}/accounts, false",
        "#{#name}, orders/#{#a}, true",
        "${name}, orders, true",
        "${a}/x/#{#id}, ${b}/y/#{#id}, true",
        "${a}/x/#{#id}, ${a}/y/#{#id}, false",
        "${a:${b}}/x, #{'}'}x, true"
    })
    void namesDifferOnlyIfNoValuesMakeThemEqual(String one, String other, boolean mayBeEqual) {
        assertThat(DeclaredLock.mayBeEqual(one, other)).isEqualTo(mayBeEqual);
        assertThat(DeclaredLock.mayBeEqual(other, one)).isEqualTo(mayBeEqual);
    }

    @Test
    void aClassFileOfAFutureJavaIsRead() throws ClassNotFoundException {
        UnaryOperator<byte[]> newer =
                file -> {
                    file[7] = 120;
                    return file;
                };
        assertThat(problemsWithClassFile(newer)).hasSize(1);
    }

    @Test
    void aClassThatCannotBeReadIsAccepted() throws ClassNotFoundException {
        assertThat(problemsWithClassFile(file -> null)).isEmpty();
        assertThat(problemsWithClassFile(file -> new byte[0])).isEmpty();
        assertThat(problemsWithClassFile(file -> Arrays.copyOf(file, 99))).isEmpty();
    }

    private static List<String> problemsWithClassFile(UnaryOperator<byte[]> change)
            throws ClassNotFoundException {
        ClassLoader loader =
                new OverridingClassLoader(CallsOnThisTest.class.getClassLoader()) {
                    @Override
                    protected boolean isEligibleForOverriding(String name) {
                        return name.startsWith(CallsOnThisSamples.class.getName());
                    }

                    @Override
                    public InputStream getResourceAsStream(String name) {
                        try (InputStream file = super.getResourceAsStream(name)) {
                            byte[] changed = change.apply(file.readAllBytes());
                            return changed == null ? null : new ByteArrayInputStream(changed);
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                    }
                };
        return CallsOnThis.in(loader.loadClass(Direct.class.getName())).problems();
    }

    /** The compiler has recorded the stack at each branch target of these varied classes. */
    @ParameterizedTest
    @ValueSource(
            classes = {
                Arrays.class,
                Math.class,
                BigDecimal.class,
                ConcurrentHashMap.class,
                Collectors.class,
                DefaultListableBeanFactory.class
            })
    void theTrackerAgreesWithTheCompilerAboutTheStack(Class<?> type) throws IOException {
        byte[] file;
        try (InputStream stream = type.getResourceAsStream(type.getSimpleName() + ".class")) {
            file = stream.readAllBytes();
        }
        file[7] = Opcodes.V17;
        new ClassReader(file).accept(new StackCheck(), ClassReader.EXPAND_FRAMES);
    }

    private static final class StackCheck extends ClassVisitor implements OperandTracker.Calls {
        StackCheck() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String type, String generic, String[] thrown) {
            OperandTracker tracker = new OperandTracker(List.of(), this);
            return new MethodVisitor(api, tracker) {
                @Override
                public void visitFrame(int kind, int n, Object[] locals, int size, Object[] stack) {
                    long wide =
                            Stream.of(stack)
                                    .limit(size)
                                    .filter(List.of(Opcodes.LONG, Opcodes.DOUBLE)::contains)
                                    .count();
                    assertThat((long) tracker.stackSize()).as(name + type).isEqualTo(size + wide);
                }

                @Override
                public void visitInsn(int opcode) {
                    if (opcode == Opcodes.RETURN) {
                        assertThat(tracker.stackSize()).as(name + type).isZero();
                    }
                    super.visitInsn(opcode);
                }
            };
        }

        @Override
        public Operand call(Handle method, List<Operand> arguments) {
            return Operand.Plain.UNKNOWN;
        }

        @Override
        public Operand create(String type) {
            return Operand.Plain.UNKNOWN;
        }
    }
}
