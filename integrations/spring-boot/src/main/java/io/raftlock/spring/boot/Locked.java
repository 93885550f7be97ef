package io.raftlock.spring.boot;

import org.springframework.core.annotation.AliasFor;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method while holding a distributed lock:
 *
 * <pre>{@code
 * @Locked(name = "orders/#{#id}", maxWait = "2s")
 * @Transactional
 * public void pay(long id, BigDecimal amount) {
 *     LockedGuards.raiseFenceOrThrow(jdbc, orders, id);
 *     // ... read and write the order ...
 * }
 * }</pre>
 *
 * <p>Here {@code orders} is a {@link io.raftlock.client.guard.ColumnGuard}. Raising its fence
 * before the first read protects the row from a holder that has lost the lock and does not know it
 * yet.
 *
 * <p>The lock is acquired before the method's transaction begins, and released after it commits. A
 * transaction does not commit once the client knows that the lock is lost. If the method joins its
 * caller's transaction, the lock is held until that transaction has ended.
 *
 * <p>The thread owns the lock, as with {@link io.raftlock.client.DistributedLock#lock}: it may call
 * other methods with the same lock. If the lock was lost before the method had ended, the call
 * throws {@link io.raftlock.client.LockLostException}. If an operator takes the lock, the method is
 * also interrupted. It can learn of any other loss through {@link LockedToken#lost}.
 *
 * <p>A method that returns a {@link java.util.concurrent.CompletableFuture} holds the lock until
 * the future completes. The call still blocks until the lock is acquired. No thread owns the lock
 * in this case, so the method must not call other methods with the same lock. A returned {@code
 * Stream} is read to its end before the lock is released. Other types whose work continues after
 * the method has returned, such as {@code Callable}, {@code DeferredResult} and reactive types, are
 * rejected at startup.
 *
 * <p>When the application shuts down, a running method keeps its lock, its bean and the beans that
 * are injected into it. Once the bean is destroyed, a call throws {@link IllegalStateException}.
 *
 * <p>Locking applies to calls through Spring's proxy. A call on {@code this} acquires no lock, so
 * the application does not start if its bean plainly makes one without holding that lock.
 *
 * <p>All string attributes may contain placeholders, such as <code>${reports.max-hold}</code>.
 * Durations are written as in {@code application.properties}.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Locked {

    /** Same as {@link #name}. */
    @AliasFor("name")
    String value() default "";

    /**
     * The name of the lock. Parts in {@code #{...}} are SpEL expressions. In them, {@code #id} is
     * the parameter of that name, {@code #p0} the first one, and <code>@tenants</code> a bean.
     *
     * <p>A value must have a {@code toString} that identifies it. Objects without one, collections
     * and arrays other than {@code byte[]} and {@code char[]} are rejected.
     */
    @AliasFor("value")
    String name() default "";

    /**
     * The names of up to 32 locks that are acquired together, in place of {@link #name}. Their
     * order does not matter. The method cannot call another method that locks only some of them.
     *
     * @see io.raftlock.client.RaftLockClient#lockSet
     */
    String[] names() default {};

    /**
     * Whether to acquire an exclusive lock or one side of a read-write lock. Cannot be used with
     * {@link #names}.
     */
    Mode mode() default Mode.EXCLUSIVE;

    /**
     * How many calls may run at once in the whole cluster. Each call, including a nested one,
     * acquires one permit of a semaphore of that size. Cannot be used with lock sets or read-write
     * locks.
     */
    String permits() default "";

    /**
     * How long to wait for the lock. After that, the call throws {@link LockNotAcquiredException}.
     * By default, the call does not wait if {@link #skipIfTaken} is set. Otherwise it waits for
     * {@code raft-lock.locked.max-wait}, or indefinitely if that is not set.
     */
    String maxWait() default "";

    /**
     * The time after which the lock expires, even if the method is still running. By default it
     * does not expire while the application is alive.
     */
    String maxHold() default "";

    /**
     * The minimum time for which the lock stays held, even if the method returns earlier. This
     * keeps a scheduled job from running again on an instance whose clock is behind. By default the
     * lock is released when the method ends. Applies only to a single exclusive lock.
     */
    String minHold() default "";

    /**
     * Whether to skip the method, without an exception, if another owner holds the lock. This is
     * meant for scheduled jobs that only one instance should run, and is allowed only on methods
     * without a result. If the cluster does not respond, the call throws {@link
     * io.raftlock.client.ClusterUnavailableException}.
     */
    boolean skipIfTaken() default false;

    /**
     * Whether the application may start although the bean calls this method on {@code this}. Such a
     * call still acquires no lock, so set this only if its callers hold the lock or do not need it.
     */
    boolean allowCallsOnThis() default false;

    /** How a lock is held. A name is either an exclusive lock or a read-write lock, not both. */
    enum Mode {
        /** The lock of {@link io.raftlock.client.RaftLockClient#lock}. */
        EXCLUSIVE,
        /** The side of a read-write lock that readers share. */
        READ,
        /** The side of a read-write lock that excludes readers and other writers. */
        WRITE
    }
}
