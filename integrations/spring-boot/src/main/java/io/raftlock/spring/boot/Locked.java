package io.raftlock.spring.boot;

import org.springframework.core.annotation.AliasFor;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method under a lock of the cluster:
 *
 * <pre>{@code
 * @Locked(name = "orders/#{#id}", maxWait = "2s")
 * @Transactional
 * public void pay(long id, BigDecimal amount) {
 *     LockedGuards.raiseFence(jdbc, orders, id);
 *     // ... read and write the order ...
 * }
 * }</pre>
 *
 * <p>Here {@code orders} is a {@link io.raftlock.client.guard.ColumnGuard}. Raising its fence
 * before the first read protects the row from a holder that has lost the lock and does not know it
 * yet.
 *
 * <p>The lock is taken before a transaction of the method begins, and released after its commit. A
 * transaction does not commit once the client knows that the lock is lost. If the caller has a
 * transaction that the method joins, the lock is held until that has ended.
 *
 * <p>The thread owns the lock, as with {@link io.raftlock.client.DistributedLock#lock}: it may call
 * other methods with the same lock. If the lock was lost before the method had ended, the call
 * throws {@link io.raftlock.client.LockLostException}.
 *
 * <p>A method that returns a {@link java.util.concurrent.CompletableFuture} holds the lock until
 * that completes. The call waits for the lock all the same. No thread owns the lock then, so the
 * method must not call others with the same lock. A returned {@code Stream} is read to its end
 * before the lock is released. Other types whose work goes on after the method has returned, such
 * as {@code Callable}, {@code DeferredResult} and reactive types, are refused at startup.
 *
 * <p>This works for calls through Spring's proxy. Calls from within the same object take no lock,
 * as with {@code @Transactional}.
 *
 * <p>All texts may have placeholders, such as <code>${reports.max-hold}</code>. Times are written
 * as in {@code application.properties}.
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
     * and arrays other than {@code byte[]} and {@code char[]} are refused.
     */
    @AliasFor("value")
    String name() default "";

    /**
     * The names of up to 32 locks that are acquired together, in place of {@link #name}. Their
     * order does not matter. The method cannot call another that locks only some of them.
     *
     * @see io.raftlock.client.RaftLockClient#lockSet
     */
    String[] names() default {};

    /** Whether to take an exclusive lock or one side of a read-write lock. Not for sets. */
    Mode mode() default Mode.EXCLUSIVE;

    /**
     * How many calls may run at once in the whole cluster. Each call, also a nested one, takes one
     * permit of a semaphore of that size. Not for sets or read-write locks.
     */
    String permits() default "";

    /**
     * How long to wait for the lock. After that, the call throws {@link LockNotAcquiredException}.
     * Default: not at all with {@link #skipIfTaken}, otherwise {@code raft-lock.locked.max-wait},
     * and without that as long as it takes.
     */
    String maxWait() default "";

    /**
     * After which time the lock becomes free even though the method is still running. Default:
     * never, as long as the program is alive.
     */
    String maxHold() default "";

    /**
     * For how long the lock stays taken at least, also if the method ends earlier. Keeps a
     * scheduled job from running again on an instance whose clock is behind. Default: no longer
     * than the method runs. Only for a single exclusive lock.
     */
    String minHold() default "";

    /**
     * Whether the method is left out, without an exception, if the lock is taken. For scheduled
     * jobs that one instance of a program is to run; only for methods without a result. If the
     * cluster does not answer, the call throws {@link
     * io.raftlock.client.ClusterUnavailableException}.
     */
    boolean skipIfTaken() default false;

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
