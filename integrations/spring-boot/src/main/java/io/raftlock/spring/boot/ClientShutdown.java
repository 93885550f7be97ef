package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Closes a context's clients after their users have been destroyed, and before any other bean is,
 * since the remaining holders may need it. Runs on the thread that closes the context.
 */
final class ClientShutdown implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    /**
     * Web servers, listeners, schedulers and executors have higher phases, and stop first.
     * Connection factories have phase 0 or less.
     */
    private static final int PHASE = 1;

    private static final String CLOSE_STEP = "raftLockCloseClients";
    private static final String DEADLINE_STEP = "raftLockStartShutdownDeadline";
    private static final String PHASE_TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";

    /** How much longer than asked for the client may take to close. */
    private static final Duration CLOSING = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClientShutdown.class);

    private final ConfigurableApplicationContext context;
    private final RunningCalls runningCalls;
    private final CountDownLatch usersDestroyed = new CountDownLatch(1);
    private volatile boolean isRunning;
    private volatile boolean isContextClosing;

    ClientShutdown(ConfigurableApplicationContext context, RunningCalls runningCalls) {
        this.context = context;
        this.runningCalls = runningCalls;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        // Events of child contexts arrive here too.
        if (event.getApplicationContext() == context
                && context.getBeanFactory() instanceof DefaultSingletonBeanRegistry registry) {
            isContextClosing = true;
            // Spring destroys the last registration first, and before it the beans that depend on
            // it.
            roles().users().forEach(user -> registry.registerDependentBean(CLOSE_STEP, user));
            List<RaftLockClient> clients = roles().clients();
            registry.registerDisposableBean(CLOSE_STEP, () -> close(clients));
            registry.registerDisposableBean(
                    DEADLINE_STEP, () -> clients.forEach(this::startDeadline));
        }
    }

    private ShutdownRoles roles() {
        return new ShutdownRoles(context.getBeanFactory());
    }

    @Override
    public void start() {
        isRunning = true;
    }

    /** This is the last chance for locked methods to use the resources that stop next. */
    @Override
    public void stop() {
        isRunning = false;
        if (isContextClosing && roles().hasLifecycleResource()) {
            runningCalls.await(phaseTimeout());
        }
    }

    /**
     * Keeps the shutdown from hanging if a destroy method joins a thread that waits for a lock.
     * Holders keep their locks beyond this deadline.
     */
    private void startDeadline(RaftLockClient client) {
        Duration limit =
                phaseTimeout()
                        .plus(awaitTerminationPeriod("execution"))
                        .plus(awaitTerminationPeriod("scheduling"));
        Thread thread = new Thread(() -> refuseAcquiresAfter(limit, client), "raft-lock-shutdown");
        thread.setDaemon(true);
        thread.start();
    }

    private void refuseAcquiresAfter(Duration limit, RaftLockClient client) {
        try {
            if (!usersDestroyed.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "the client's users have not shut down within {} ms, so waiting and new"
                                + " acquires now fail; if they need longer, raise {}",
                        limit.toMillis(),
                        PHASE_TIMEOUT);
                client.close(Duration.ofDays(1));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void close(List<RaftLockClient> clients) {
        usersDestroyed.countDown();
        long longestMillis = Math.max(0, phaseTimeout().minus(CLOSING).toMillis());
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(longestMillis);
        for (RaftLockClient client : clients) {
            client.close(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
        }
        if (!clients.isEmpty() && System.nanoTime() - deadlineNanos >= 0) {
            LOG.warn(
                    "some locks were still held after {} ms, when the client closed; raise {}, or, if"
                            + " a bean releases one when it is destroyed, inject the client into that bean",
                    longestMillis,
                    PHASE_TIMEOUT);
        }
    }

    private Duration phaseTimeout() {
        return duration(PHASE_TIMEOUT, Duration.ofSeconds(30));
    }

    private Duration awaitTerminationPeriod(String executor) {
        return duration(
                "spring.task.%s.shutdown.await-termination-period".formatted(executor),
                Duration.ZERO);
    }

    private Duration duration(String property, Duration defaultValue) {
        return Binder.get(context.getEnvironment())
                .bind(property, Duration.class)
                .orElse(defaultValue);
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
