package io.raftlock.client.internal.calls;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A future that, if its value is a grant, tells the {@link GrantDelivery} who receives it. A {@link
 * CompletableFuture} skips the function of a stage that is already done, and only a wrapper around
 * that function can tell that from one that is running.
 *
 * <p>Every derived stage claims the grant, through {@link #newIncompleteFuture}. The claim of a
 * method that is not overridden here is never withdrawn.
 */
class GrantStage<T extends @Nullable Object> extends CompletableFuture<T> {
    /**
     * Null if the value is not a grant, or has passed through one of the application's functions.
     */
    private volatile @Nullable GrantDelivery delivery;

    private final AtomicInteger ownDependents = new AtomicInteger();

    /** Returns the number of waiting dependents that are the application's. */
    final int userDependents() {
        return getNumberOfDependents() - ownDependents.get();
    }

    final void carry(GrantDelivery newDelivery) {
        delivery = newDelivery;
    }

    final @Nullable GrantDelivery delivery() {
        return delivery;
    }

    final void claim() {
        addClaims(1);
    }

    private void addClaims(int count) {
        GrantDelivery current = delivery;
        if (current != null) {
            current.addClaims(count);
        }
    }

    /** Adds a dependent that does not receive the grant. */
    final void whenDone(Runnable task) {
        super.whenComplete((value, thrown) -> task.run());
        ownDependents.incrementAndGet();
        addClaims(-1);
    }

    private <R extends @Nullable Object> CompletableFuture<R> watch(
            Function<StageClaim, CompletableFuture<R>> derive) {
        return watch(null, derive);
    }

    private <R extends @Nullable Object> CompletableFuture<R> watch(
            @Nullable CompletionStage<?> other, Function<StageClaim, CompletableFuture<R>> derive) {
        GrantDelivery otherDelivery = null;
        if (other instanceof GrantStage<?> otherStage) {
            otherStage.claim();
            otherDelivery = otherStage.delivery;
        }
        StageClaim claim = new StageClaim(delivery, otherDelivery);
        CompletableFuture<R> stage = derive.apply(claim);
        if (claim.isOnAGrant() && stage instanceof GrantStage<R> derived) {
            derived.whenDone(claim::stageEnded);
        }
        return stage;
    }

    /** Makes a stage that passes the grant on untouched leave its claim to the stages after it. */
    private CompletableFuture<T> passOn(CompletableFuture<T> stage) {
        if (stage instanceof GrantStage<T> derived) {
            derived.delivery = delivery;
            addClaims(-1);
        }
        return stage;
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return after(timeout, unit, this::completeExceptionally);
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return after(timeout, unit, timedOut -> complete(value));
    }

    /**
     * The JDK's own timer would be cancelled by a function, and so count as a receiver of the
     * grant.
     */
    private CompletableFuture<T> after(long timeout, TimeUnit unit, Consumer<Throwable> onTimeout) {
        CompletableFuture<Boolean> timer =
                new CompletableFuture<Boolean>().orTimeout(timeout, unit);
        whenDone(() -> timer.complete(true));
        timer.whenComplete(
                (done, timedOut) -> {
                    if (timedOut != null) {
                        onTimeout.accept(timedOut);
                    }
                });
        return this;
    }

    @Override
    public T getNow(T valueIfAbsent) {
        claim();
        return super.getNow(valueIfAbsent);
    }

    @Override
    public CompletionStage<T> minimalCompletionStage() {
        claim();
        return super.minimalCompletionStage();
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> fn) {
        return passOn(super.exceptionally(fn));
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(
            Function<Throwable, ? extends CompletionStage<T>> fn) {
        return passOn(super.exceptionallyCompose(fn));
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> fn) {
        return watch(claim -> super.thenApply(claim.function(fn)));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> fn) {
        return watch(claim -> super.thenApplyAsync(claim.function(fn)));
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(
            Function<? super T, ? extends U> fn, Executor executor) {
        return watch(claim -> super.thenApplyAsync(claim.function(fn), executor));
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> fn) {
        return watch(claim -> super.thenAccept(claim.consumer(fn)));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> fn) {
        return watch(claim -> super.thenAcceptAsync(claim.consumer(fn)));
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> fn, Executor executor) {
        return watch(claim -> super.thenAcceptAsync(claim.consumer(fn), executor));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(
            Function<? super T, ? extends CompletionStage<U>> fn) {
        return watch(claim -> super.thenCompose(claim.function(fn)));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> fn) {
        return watch(claim -> super.thenComposeAsync(claim.function(fn)));
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super T, ? extends CompletionStage<U>> fn, Executor executor) {
        return watch(claim -> super.thenComposeAsync(claim.function(fn), executor));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> fn) {
        return watch(claim -> super.handle(claim.biFunction(fn)));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> fn) {
        return watch(claim -> super.handleAsync(claim.biFunction(fn)));
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> fn, Executor executor) {
        return watch(claim -> super.handleAsync(claim.biFunction(fn), executor));
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> fn) {
        return watch(claim -> super.whenComplete(claim.biConsumer(fn)));
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> fn) {
        return watch(claim -> super.whenCompleteAsync(claim.biConsumer(fn)));
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(
            BiConsumer<? super T, ? super Throwable> fn, Executor executor) {
        return watch(claim -> super.whenCompleteAsync(claim.biConsumer(fn), executor));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
        return watch(other, claim -> super.thenCombine(other, claim.biFunction(fn)));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
        return watch(other, claim -> super.thenCombineAsync(other, claim.biFunction(fn)));
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombineAsync(
            CompletionStage<? extends U> other,
            BiFunction<? super T, ? super U, ? extends V> fn,
            Executor executor) {
        return watch(other, claim -> super.thenCombineAsync(other, claim.biFunction(fn), executor));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
        return watch(other, claim -> super.thenAcceptBoth(other, claim.biConsumer(fn)));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> fn) {
        return watch(other, claim -> super.thenAcceptBothAsync(other, claim.biConsumer(fn)));
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBothAsync(
            CompletionStage<? extends U> other,
            BiConsumer<? super T, ? super U> fn,
            Executor executor) {
        return watch(
                other, claim -> super.thenAcceptBothAsync(other, claim.biConsumer(fn), executor));
    }

    @Override
    public <U> CompletableFuture<U> applyToEither(
            CompletionStage<? extends T> other, Function<? super T, U> fn) {
        return watch(other, claim -> super.applyToEither(other, claim.function(fn)));
    }

    @Override
    public <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> fn) {
        return watch(other, claim -> super.applyToEitherAsync(other, claim.function(fn)));
    }

    @Override
    public <U> CompletableFuture<U> applyToEitherAsync(
            CompletionStage<? extends T> other, Function<? super T, U> fn, Executor executor) {
        return watch(other, claim -> super.applyToEitherAsync(other, claim.function(fn), executor));
    }

    @Override
    public CompletableFuture<Void> acceptEither(
            CompletionStage<? extends T> other, Consumer<? super T> fn) {
        return watch(other, claim -> super.acceptEither(other, claim.consumer(fn)));
    }

    @Override
    public CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> fn) {
        return watch(other, claim -> super.acceptEitherAsync(other, claim.consumer(fn)));
    }

    @Override
    public CompletableFuture<Void> acceptEitherAsync(
            CompletionStage<? extends T> other, Consumer<? super T> fn, Executor executor) {
        return watch(other, claim -> super.acceptEitherAsync(other, claim.consumer(fn), executor));
    }
}
