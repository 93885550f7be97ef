package io.raftlock.spring.boot;

import io.raftlock.harness.host.Await;
import io.raftlock.spring.boot.ShutdownCell.Holder;
import io.raftlock.spring.boot.ShutdownCell.Need;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;

/** An application that makes one call of a locked method. It uses only the starter's public API. */
final class ShutdownApplication {
    private static final String LOCK = "${cell.lock}";
    private static final String PORT = "local.server.port";

    @ImportAutoConfiguration({
        AopAutoConfiguration.class,
        LifecycleAutoConfiguration.class,
        TaskExecutionAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class,
        RaftLockAutoConfiguration.class
    })
    @EnableAsync
    @EnableScheduling
    static class Plain {}

    @EnableAutoConfiguration
    static class Web {}

    static class Job {
        private final Runnable work;
        private final Runnable onDestroy;

        Job(Runnable work, Runnable onDestroy) {
            this.work = work;
            this.onDestroy = onDestroy;
        }

        @Locked(LOCK)
        public void run() {
            work.run();
        }

        @Async
        @Locked(LOCK)
        public void runAsync() {
            work.run();
        }

        @Locked(LOCK)
        @EventListener
        public void on(Message message) {
            work.run();
        }

        public void closeFile() {
            onDestroy.run();
        }
    }

    record Message() {}

    static class ScheduledJob extends Job {
        ScheduledJob(Runnable work, Runnable onDestroy) {
            super(work, onDestroy);
        }

        @Override
        @Locked(LOCK)
        @Scheduled(fixedRate = 3_600_000)
        public void run() {
            super.run();
        }
    }

    @RestController
    static class WebJob extends Job {
        WebJob(Runnable work, Runnable onDestroy) {
            super(work, onDestroy);
        }

        @Override
        @Locked(LOCK)
        @GetMapping("/job")
        public void run() {
            super.run();
        }
    }

    static class Stoppable implements Lifecycle {
        private volatile boolean isRunning = true;

        @Override
        public void start() {}

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    static class Producer extends Stoppable implements SmartLifecycle {}

    interface FakeConnectionFactory {}

    /** Stops in phase 0, like the connection factories of Spring Data Redis. */
    static class Connections extends Stoppable implements FakeConnectionFactory {}

    /** Does not reconnect once it is closed. */
    static class Database extends SingleConnectionDataSource {
        private volatile boolean isClosed;

        Database() {
            super("jdbc:h2:mem:", /* suppressClose= */ true);
        }

        boolean answers() {
            return !isClosed && new JdbcTemplate(this).queryForObject("SELECT TRUE", Boolean.class);
        }

        @Override
        public void destroy() {
            isClosed = true;
            super.destroy();
        }
    }

    private final ShutdownCell cell;
    private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
    private volatile BooleanSupplier isNeedMet = () -> true;
    private volatile boolean isJobDestroyed;

    ShutdownApplication(ShutdownCell cell) {
        this.cell = cell;
        threads.setVirtualThreads(cell.isVirtual());
    }

    /** Whether the method's bean, and what it needs, can still be used. */
    boolean isIntact() {
        return !isJobDestroyed && isNeedMet.getAsBoolean();
    }

    /** Starts the application and its call, which does the given work under the lock. */
    ConfigurableApplicationContext start(String lock, Duration timeout, Runnable work) {
        boolean isWeb = cell.holder() == Holder.REQUEST;
        SpringApplicationBuilder builder =
                new SpringApplicationBuilder(isWeb ? Web.class : Plain.class)
                        .web(isWeb ? WebApplicationType.SERVLET : WebApplicationType.NONE)
                        .bannerMode(Banner.Mode.OFF)
                        .logStartupInfo(false)
                        .registerShutdownHook(false)
                        .initializers(
                                (GenericApplicationContext context) -> register(context, work))
                        .properties(
                                TestNode.property(),
                                "cell.lock=" + lock,
                                "raft-lock.locked.max-wait=5m",
                                "server.address=127.0.0.1",
                                "server.port=0",
                                "server.shutdown=graceful",
                                "spring.threads.virtual.enabled=" + cell.isVirtual(),
                                "spring.lifecycle.timeout-per-shutdown-phase=" + timeout);
        if (cell.holder().isAwaited()) {
            String prefix =
                    cell.holder() == Holder.AWAITED_ASYNC
                            ? "spring.task.execution.shutdown.await-termination"
                            : "spring.task.scheduling.shutdown.await-termination";
            builder.properties(prefix + "=true", prefix + "-period=" + timeout);
        }
        ConfigurableApplicationContext context = builder.run();
        call(context);
        return context;
    }

    private void register(GenericApplicationContext context, Runnable work) {
        if (cell.hasAsyncEvents()) {
            SimpleApplicationEventMulticaster events =
                    new SimpleApplicationEventMulticaster(context.getBeanFactory());
            events.setTaskExecutor(threads);
            context.getBeanFactory().registerSingleton("applicationEventMulticaster", events);
        }
        registerNeed(context);
        Class<? extends Job> type =
                switch (cell.holder()) {
                    case SCHEDULER, AWAITED_SCHEDULER -> ScheduledJob.class;
                    case REQUEST -> WebJob.class;
                    case ASYNC, AWAITED_ASYNC, LISTENER, OWN_THREAD -> Job.class;
                };
        Runnable onDestroy = () -> isJobDestroyed = true;
        context.registerBean(
                "job",
                type,
                definition -> {
                    definition.getConstructorArgumentValues().addIndexedArgumentValue(0, work);
                    definition.getConstructorArgumentValues().addIndexedArgumentValue(1, onDestroy);
                    if (cell.need() == Need.OWN_BEAN) {
                        definition.setDestroyMethodName("closeFile");
                    } else {
                        definition.setDependsOn("need");
                    }
                });
    }

    /** Holds a pool, since an executor bean would replace the one that Spring Boot configures. */
    record Pool(ExecutorService threads) implements AutoCloseable {
        @Override
        public void close() {
            threads.shutdownNow();
        }
    }

    private void registerNeed(GenericApplicationContext context) {
        switch (cell.need()) {
            case OWN_BEAN -> {}
            case POOL -> {
                Pool pool = new Pool(Executors.newSingleThreadExecutor());
                context.registerBean("need", Pool.class, () -> pool);
                isNeedMet = () -> !pool.threads().isShutdown();
            }
            case LIFECYCLE_BEAN -> {
                Producer producer = new Producer();
                context.registerBean("need", Producer.class, () -> producer);
                isNeedMet = producer::isRunning;
            }
            case CONNECTION_FACTORY -> {
                Connections connections = new Connections();
                context.registerBean("need", Connections.class, () -> connections);
                isNeedMet = connections::isRunning;
            }
            case DATA_SOURCE -> {
                Database database = new Database();
                context.registerBean("need", Database.class, () -> database);
                isNeedMet = database::answers;
            }
        }
    }

    private void call(ConfigurableApplicationContext context) {
        Job job = context.getBean(Job.class);
        switch (cell.holder()) {
            case SCHEDULER, AWAITED_SCHEDULER -> {}
            case ASYNC, AWAITED_ASYNC -> job.runAsync();
            case REQUEST -> {
                // An event sets this property.
                Environment environment = context.getEnvironment();
                Await.until(
                        "the port is known",
                        Duration.ofMinutes(1),
                        () -> environment.containsProperty(PORT));
                String port = environment.getRequiredProperty(PORT);
                threads.submit(() -> request(port));
            }
            case LISTENER -> threads.submit(() -> context.publishEvent(new Message()));
            case OWN_THREAD -> threads.submit(job::run);
        }
    }

    private static void request(String port) {
        try {
            URI.create("http://127.0.0.1:" + port + "/job").toURL().openStream().close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
