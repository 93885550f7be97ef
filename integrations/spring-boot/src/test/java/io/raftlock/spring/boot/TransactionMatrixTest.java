package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.LockLostException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Each propagation and result, with each kind of caller, and on virtual threads. */
class TransactionMatrixTest extends LedgerTests {
    @Autowired private Propagations propagations;
    @Autowired private Callers callers;

    static class Callers {
        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Locked(LOCK)
        public void locked(Runnable work) {
            work.run();
        }
    }

    /** How the caller begins its transaction. */
    enum Caller {
        NONE,
        TEMPLATE,
        ANNOTATION
    }

    record Case(Method method, Caller caller, boolean isVirtual) {
        Propagation propagation() {
            return method.getAnnotation(Transactional.class).propagation();
        }

        boolean isRefused() {
            return propagation()
                    == (caller == Caller.NONE ? Propagation.MANDATORY : Propagation.NEVER);
        }

        boolean joins() {
            return caller != Caller.NONE
                    && propagation() != Propagation.REQUIRES_NEW
                    && propagation() != Propagation.NOT_SUPPORTED;
        }

        boolean hasTransaction() {
            return switch (propagation()) {
                case REQUIRED, REQUIRES_NEW, NESTED -> true;
                default -> joins();
            };
        }

        @Override
        public String toString() {
            return "%s, caller %s%s"
                    .formatted(method.getName(), caller, isVirtual ? ", virtual thread" : "");
        }
    }

    static Stream<Case> all() {
        List<Case> cases = new ArrayList<>();
        for (Method method :
                Arrays.stream(Propagations.class.getDeclaredMethods())
                        .filter(each -> each.isAnnotationPresent(Locked.class))
                        .sorted(Comparator.comparing(Method::getName))
                        .toList()) {
            ReflectionUtils.makeAccessible(method);
            for (Caller caller : Caller.values()) {
                cases.add(new Case(method, caller, false));

                cases.add(new Case(method, caller, true));
            }
        }
        return cases.stream();
    }

    static Stream<Case> refused() {
        return all().filter(Case::isRefused);
    }

    static Stream<Case> running() {
        return all().filter(each -> !each.isRefused());
    }

    static Stream<Case> transactional() {
        return running().filter(Case::hasTransaction);
    }

    /** Returns the root cause of what the call, the caller's commit or the future has thrown. */
    private Throwable failureOf(Case call, Runnable work, Runnable afterCall) {
        AtomicReference<Object> result = new AtomicReference<>();
        Runnable body =
                () -> {
                    result.set(ReflectionUtils.invokeMethod(call.method(), propagations, work));
                    afterCall.run();
                };
        Runnable caller =
                switch (call.caller()) {
                    case NONE -> body;
                    case TEMPLATE -> () -> transactions.executeWithoutResult(status -> body.run());
                    case ANNOTATION -> () -> callers.inTransaction(body);
                };
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
        threads.setVirtualThreads(call.isVirtual());
        Throwable thrown =
                catchThrowable(
                        () -> {
                            CompletableFuture.runAsync(caller, threads).get();
                            if (result.get() instanceof CompletableFuture<?> future) {
                                future.get();
                            }
                        });
        return thrown == null ? null : NestedExceptionUtils.getMostSpecificCause(thrown);
    }

    @ParameterizedTest
    @MethodSource("running")
    void theLockIsHeldUntilTheWriteIsCommitted(Case call) {
        AtomicBoolean wasLockedAtCommit = new AtomicBoolean();
        Runnable work =
                () -> {
                    deposit();
                    if (call.hasTransaction()) {
                        duringCommit(() -> wasLockedAtCommit.set(isLocked()));
                    } else {
                        wasLockedAtCommit.set(isLocked());
                    }
                };

        assertThat(failureOf(call, work, call.joins() ? () -> {} : this::theLockIsReleased))
                .isNull();

        assertThat(wasLockedAtCommit).isTrue();
        assertThat(balance()).isOne();
    }

    @ParameterizedTest
    @MethodSource("running")
    void aLossBeforeTheCommitRollsBack(Case call) {
        Runnable work =
                () -> {
                    deposit();
                    Lease.current().expire();
                };

        assertThat(failureOf(call, work, () -> {})).isInstanceOf(LockLostException.class);

        assertThat(balance()).isEqualTo(call.hasTransaction() ? 0 : 1);
    }

    @ParameterizedTest
    @MethodSource("transactional")
    void aLossDuringTheCommitLeavesTheWrite(Case call) {
        Runnable work =
                () -> {
                    deposit();
                    duringCommit(Lease.current()::expire);
                };

        Throwable failure = failureOf(call, work, () -> {});

        if (call.joins()) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).isInstanceOf(LockLostException.class);
        }
        assertThat(balance()).isOne();
    }

    @ParameterizedTest
    @MethodSource("transactional")
    void aFailureRollsBackAndReleasesTheLock(Case call) {
        Runnable work =
                () -> {
                    deposit();
                    throw new ArithmeticException();
                };

        assertThat(failureOf(call, work, () -> {})).isInstanceOf(ArithmeticException.class);

        assertThat(balance()).isZero();
    }

    @ParameterizedTest
    @MethodSource("refused")
    void aCallThatSpringRefusesReleasesTheLock(Case call) {
        assertThat(failureOf(call, this::deposit, () -> {}))
                .isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void aTransactionThatTheMethodBeginsInItsBodyIsRolledBack() {
        Runnable work =
                () -> {
                    deposit();
                    Lease.current().expire();
                };

        assertThatThrownBy(() -> callers.locked(() -> callers.inTransaction(work)))
                .isInstanceOf(LockLostException.class);

        assertThat(balance()).isZero();
    }

    @Test
    void aLossInTheLastCallbackBeforeTheCommitRollsBack() {
        Runnable work =
                () -> {
                    deposit();
                    Lease lease = Lease.current();
                    TransactionSynchronizationManager.registerSynchronization(
                            new TransactionSynchronization() {
                                @Override
                                public void beforeCompletion() {
                                    lease.expire();
                                }
                            });
                };

        assertThatThrownBy(() -> callers.inTransaction(() -> propagations.required(work)))
                .isInstanceOf(LockLostException.class);

        assertThat(balance()).isZero();
    }

    @Test
    void oneTransactionMayCallSeveralMethodsWithTheSameLock() {
        callers.inTransaction(
                () -> {
                    propagations.requiredFuture(this::deposit).join();
                    propagations.requiredFuture(this::deposit).join();
                    propagations.required(this::deposit);
                });

        assertThat(balance()).isEqualTo(3);
    }

    @Test
    void aFutureCannotShareTheLockThatAPlainMethodHasLeftToTheTransaction() {
        callers.inTransaction(
                () -> {
                    propagations.required(this::deposit);
                    assertThatThrownBy(() -> propagations.requiredFuture(this::deposit))
                            .isInstanceOf(IllegalStateException.class);
                });

        assertThat(balance()).isOne();
    }
}
