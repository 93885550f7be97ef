package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;
import io.raftlock.harness.host.Await;
import io.raftlock.spring.boot.ShutdownApplication.Database;
import io.raftlock.spring.boot.ShutdownApplication.Producer;
import io.raftlock.spring.boot.ShutdownApplication.Stoppable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The shutdown waits for locked methods, and leaves the order of the beans to Spring. */
@ExtendWith(OutputCaptureExtension.class)
class ShutdownOrderTest {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final String CLIENT = "raftLockClient";
    private static final String TIMED_OUT = "is still running";

    private final List<Consumer<GenericApplicationContext>> beans = new ArrayList<>();
    private final List<String> destroyed = new CopyOnWriteArrayList<>();

    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    static class Application {}

    static class Orders {
        @Locked("${orders.lock}")
        public void settle(Runnable work) {
            work.run();
        }

        @Locked("${orders.lock}/other")
        public void other(Runnable work) {
            work.run();
        }

        @Locked("${orders.lock}")
        public CompletableFuture<Void> settleLater(CompletableFuture<Void> work) {
            return work;
        }
    }

    static class ClosingOrders extends Orders implements AutoCloseable {
        private final Runnable onClose;

        ClosingOrders(Runnable onClose) {
            this.onClose = onClose;
        }

        @Override
        public void close() {
            onClose.run();
        }
    }

    /** Beans are created in the order of these calls. */
    private <T> void add(String name, Class<T> type, Supplier<T> bean, String... dependencies) {
        beans.add(
                context ->
                        context.registerBean(
                                name, type, bean, added -> added.setDependsOn(dependencies)));
    }

    private void addDisposable(String name, Runnable onDestroy, String... dependencies) {
        DisposableBean bean =
                () -> {
                    onDestroy.run();
                    destroyed.add(name);
                };
        add(name, DisposableBean.class, () -> bean, dependencies);
    }

    private void addClosingOrders(String... dependencies) {
        add(
                "orders",
                ClosingOrders.class,
                () -> new ClosingOrders(() -> destroyed.add("orders")),
                dependencies);
    }

    private ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers(
                        (GenericApplicationContext context) ->
                                beans.forEach(bean -> bean.accept(context)))
                .properties(
                        TestNode.property(),
                        "orders.lock=" + UUID.randomUUID(),
                        "spring.aop.proxy-target-class=true",
                        "spring.main.banner-mode=off")
                .properties(properties)
                .run();
    }

    /** Returns once the closing thread waits, or has finished. */
    private static Thread beginClosing(ConfigurableApplicationContext context) {
        Thread closer = new Thread(context::close);
        closer.start();
        Await.until(
                "the shutdown waits, or has ended",
                BOUND,
                () -> closer.getState() == Thread.State.TIMED_WAITING || !closer.isAlive());
        return closer;
    }

    private static void awaitEnd(Thread thread) {
        Await.until("the thread ends", BOUND, () -> !thread.isAlive());
    }

    @ParameterizedTest
    @EnumSource(SpringField.class)
    void thisVersionOfSpringHasTheField(SpringField field) {
        assertThat(field.find()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beansAreDestroyedInTheSameOrderWithAndWithoutTheStarter(boolean isEnabled) {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        addDisposable("first", () -> assertThat(pool.isShutdown()).isTrue());
        beans.add(
                context ->
                        context.registerBean(
                                "pool",
                                ExecutorService.class,
                                () -> pool,
                                added -> added.setDestroyMethodName("shutdown")));
        addDisposable("flushes", () -> pool.execute(() -> {}));
        addClosingOrders();
        addDisposable("last", () -> {});

        start("raft-lock.enabled=" + isEnabled).close();

        assertThat(destroyed).containsExactly("last", "orders", "flushes", "first");
    }

    @Test
    void aBeanThatHoldsALockUntilItIsDestroyedKeepsItsPlace() {
        CompletableFuture<LockGrant> held = new CompletableFuture<>();
        addDisposable("first", () -> {});
        addDisposable("poller", () -> held.join().release(), CLIENT);
        addDisposable("last", () -> {});
        ConfigurableApplicationContext context = start();
        held.complete(context.getBean(RaftLockClient.class).lock("order/poller").acquire());

        context.close();

        assertThat(destroyed).containsExactly("last", "poller", "first");
    }

    @Test
    void aDestroyMethodCanCallALockedBeanThatItUsesButNotOneThatIsDestroyed() {
        CompletableFuture<Orders> orders = new CompletableFuture<>();
        CompletableFuture<Throwable> tooLate = new CompletableFuture<>();
        Runnable call = () -> orders.join().settle(() -> destroyed.add("call"));
        addDisposable("early", () -> tooLate.complete(catchThrowable(call::run)), CLIENT);
        addClosingOrders();
        addDisposable("user", call, "orders");
        ConfigurableApplicationContext context = start();
        orders.complete(context.getBean(Orders.class));

        context.close();

        assertThat(destroyed).containsExactly("call", "user", "orders", "early");
        assertThat(tooLate.join())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("Orders.settle", "shutting down");
    }

    @Test
    void aBeansDestroyMethodCanCallItsOwnLockedMethodButOtherThreadsCannot() {
        CompletableFuture<Orders> orders = new CompletableFuture<>();
        Runnable call = () -> orders.join().settle(() -> destroyed.add("call"));
        Runnable onClose =
                () -> {
                    call.run();
                    CompletableFuture.runAsync(call)
                            .handle((done, failure) -> failure != null && destroyed.add("refused"))
                            .join();
                };
        add("orders", ClosingOrders.class, () -> new ClosingOrders(onClose));
        ConfigurableApplicationContext context = start();
        orders.complete(context.getBean(Orders.class));

        context.close();

        assertThat(destroyed).containsExactly("call", "refused");
    }

    /** Runs its jobs when it is destroyed. */
    static class DrainingExecutor implements Executor, AutoCloseable {
        private final List<Runnable> jobs = new ArrayList<>();

        @Override
        public void execute(Runnable job) {
            jobs.add(job);
        }

        @Override
        public void close() {
            jobs.forEach(job -> CompletableFuture.runAsync(job).join());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBeanWithNothingToDestroyServesItsExecutorUntilAnotherDependencyGoes(boolean isFileFirst) {
        if (!isFileFirst) {
            addDisposable("file", () -> {});
        }
        add("executor", DrainingExecutor.class, DrainingExecutor::new);
        if (isFileFirst) {
            addDisposable("file", () -> {});
        }
        add("orders", Orders.class, Orders::new, "file", "executor");
        ConfigurableApplicationContext context = start();
        Orders orders = context.getBean(Orders.class);
        context.getBean(Executor.class).execute(() -> orders.settle(() -> destroyed.add("call")));

        context.close();

        assertThat(destroyed).isEqualTo(isFileFirst ? List.of("file") : List.of("call", "file"));
    }

    @Test
    void theClientAndWhatItUsesOutliveALockedBeanThatWasCreatedBeforeThem() {
        CompletableFuture<Orders> orders = new CompletableFuture<>();
        CompletableFuture<RaftLockClient> client = new CompletableFuture<>();
        add("orders", Orders.class, Orders::new);
        addDisposable("user", () -> orders.join().settle(() -> {}), "orders");
        addDisposable(
                "node",
                () -> assertThat(client.join().sessionState()).isEqualTo(SessionState.CLOSED));
        add("customizer", RaftLockClientBuilderCustomizer.class, () -> builder -> {}, "node");
        ConfigurableApplicationContext context = start();
        orders.complete(context.getBean(Orders.class));
        client.complete(context.getBean(RaftLockClient.class));
        context.stop();
        context.start();

        context.close();

        assertThat(destroyed).containsExactly("user", "node");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theJobsOfAnAwaitedExecutorFinishBeforeABeanThatUsesItIsDestroyed(boolean isPool) {
        if (isPool) {
            ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();
            pool.setWaitForTasksToCompleteOnShutdown(true);
            pool.setAwaitTerminationMillis(BOUND.toMillis());
            add("executor", ThreadPoolTaskExecutor.class, () -> pool);
        } else {
            SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
            threads.setTaskTerminationTimeout(BOUND.toMillis());
            add("executor", SimpleAsyncTaskExecutor.class, () -> threads);
        }
        addClosingOrders("executor");
        addDisposable("last", () -> {});
        ConfigurableApplicationContext context = start();
        Orders orders = context.getBean(Orders.class);
        AtomicInteger settled = new AtomicInteger();
        CompletableFuture<Void> started = new CompletableFuture<>();
        for (int job = 0; job < 10; job++) {
            context.getBean(Executor.class)
                    .execute(
                            () -> {
                                started.complete(null);
                                Await.until("destruction", BOUND, () -> !destroyed.isEmpty());
                                orders.settle(
                                        () -> settled.addAndGet(destroyed.size() == 1 ? 1 : 0));
                            });
        }
        started.join();

        context.close();

        assertThat(settled).hasValue(10);
    }

    @Test
    void aMethodCountsAsRunningUntilItsFutureCompletes() {
        addClosingOrders();
        ConfigurableApplicationContext context = start();
        CompletableFuture<Void> work = new CompletableFuture<>();
        CompletableFuture<Void> result = context.getBean(Orders.class).settleLater(work);

        Thread closer = beginClosing(context);
        assertThat(destroyed).isEmpty();
        work.complete(null);

        awaitEnd(closer);
        assertThat(result).succeedsWithin(BOUND);
        assertThat(destroyed).containsExactly("orders");
    }

    @Test
    void threadsThatKeepCallingAreRefusedButNeverDisturbed(CapturedOutput output) {
        addDisposable("early", () -> {}, CLIENT);
        addDisposable("file", () -> {});
        add("orders", Orders.class, Orders::new, "file");
        ConfigurableApplicationContext context = start();
        Orders orders = context.getBean(Orders.class);
        AtomicInteger begun = new AtomicInteger();
        AtomicInteger finished = new AtomicInteger();
        Runnable work =
                () -> {
                    begun.incrementAndGet();
                    orders.other(() -> finished.addAndGet(destroyed.isEmpty() ? 1 : 0));
                };
        List<Thread> callers = new ArrayList<>();
        for (int caller = 0; caller < 3; caller++) {
            callers.add(new Thread(() -> callUntilRefused(() -> orders.settle(work))));
            callers.get(caller).start();
        }
        Await.until("calls", BOUND, () -> finished.get() > 10);

        context.close();

        callers.forEach(ShutdownOrderTest::awaitEnd);
        assertThat(finished).hasValue(begun.get());
        assertThat(output).doesNotContain(TIMED_OUT);
    }

    private static void callUntilRefused(Runnable call) {
        assertThatThrownBy(
                        () -> {
                            for (int round = 0; round < 1_000_000; round++) {
                                call.run();
                            }
                        })
                .isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMethodThatRunsUntilALifecycleBeanStopsItDelaysNothing(
            boolean stopsFirst, CapturedOutput output) {
        Stoppable starter = stopsFirst ? new Producer() : new Stoppable();
        addClosingOrders();
        add("starter", Stoppable.class, () -> starter, "orders");
        ConfigurableApplicationContext context = start();
        CompletableFuture<Void> started = new CompletableFuture<>();
        Runnable loop =
                () -> {
                    started.complete(null);
                    Await.until("it is stopped", BOUND, () -> !starter.isRunning());
                };
        Orders orders = context.getBean(Orders.class);
        Thread worker = new Thread(() -> orders.settle(loop));
        worker.start();
        started.join();

        context.close();

        awaitEnd(worker);
        assertThat(output).doesNotContain(TIMED_OUT);
    }

    @Test
    void aMethodThatHangsIsNamedOnceAndLeftBehind(CapturedOutput output) {
        add("producer", Producer.class, Producer::new);
        addClosingOrders("producer");
        ConfigurableApplicationContext context = start(ShutdownTimeout.PROPERTY + "=100ms");
        context.getBean(Orders.class).settleLater(new CompletableFuture<>());

        context.close();

        assertThat(destroyed).containsExactly("orders");
        assertThat(output.getAll()).containsOnlyOnce("Orders.settleLater " + TIMED_OUT);
    }

    @Test
    void aWaiterGetsNoNewTimeoutAfterAMethodHasUsedItUp(CapturedOutput output) {
        CompletableFuture<RaftLockClient> client = new CompletableFuture<>();
        add("orders", Orders.class, Orders::new);
        addDisposable(
                "flush",
                () -> assertThatThrownBy(client.join().lock("order/taken")::acquire),
                CLIENT);
        ConfigurableApplicationContext context = start(ShutdownTimeout.PROPERTY + "=2100ms");
        client.complete(context.getBean(RaftLockClient.class));
        context.getBean(Orders.class).settleLater(new CompletableFuture<>());

        try (RaftLockClient other =
                RaftLockClient.builder().endpoints(TestNode.endpoint()).build()) {
            LockGrant taken = other.lock("order/taken").acquire();
            context.close();
            taken.release();
        }

        assertThat(output).contains("have not shut down within 2000 ms");
    }

    @Test
    void aDataSourceOutlivesTheHoldersOfAnInjectedClient() {
        Database database = new Database();
        addDisposable("poller", () -> {}, CLIENT);
        add("database", Database.class, () -> database);
        ConfigurableApplicationContext context = start();
        LockGrant held = context.getBean(RaftLockClient.class).lock("order/plain").acquire();

        Thread closer = new Thread(context::close);
        closer.start();
        Await.until("the last user is destroyed", BOUND, () -> !destroyed.isEmpty());
        assertThat(database.answers()).isTrue();
        held.release();

        awaitEnd(closer);
        assertThat(database.answers()).isFalse();
    }
}
