package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Follows Spring as it destroys a context's beans, in its own order. A bean with {@link Locked}
 * methods is destroyed once none of them is running, and so is whatever it uses, since Spring
 * destroys that later. The clients close once no bean that may need them is left.
 *
 * <p>Owned by the thread that closes the context.
 */
final class Destruction {
    private static final Logger LOG = LoggerFactory.getLogger(Destruction.class);

    /** What holders get even after the timeout, since a destroy method may just have ended them. */
    private static final Duration LAST_CHANCE = Duration.ofSeconds(2);

    private final DefaultListableBeanFactory beanFactory;
    private final RunningCalls runningCalls;
    private final ShutdownTimeout timeout;
    private final BeanGraph graph;
    private final Set<String> lockedBeans;
    private final ShutdownRoles roles;
    private final List<RaftLockClient> clients;

    // These two lose each bean that Spring destroys.
    private final Set<String> users;
    private final Map<String, AwaitedExecutor> executors = new HashMap<>();

    /** The beans that Spring has passed, and that are destroyed after the clients have closed. */
    private final Map<String, DisposableBean> postponed = new LinkedHashMap<>();

    private final CountDownLatch closingClients = new CountDownLatch(1);

    Destruction(
            DefaultListableBeanFactory beanFactory,
            RunningCalls runningCalls,
            ShutdownTimeout timeout) {
        this.beanFactory = beanFactory;
        this.runningCalls = runningCalls;
        this.timeout = timeout;
        graph = new BeanGraph(beanFactory);
        lockedBeans = runningCalls.lockedBeans();
        roles = ShutdownRoles.of(graph, lockedBeans);
        clients =
                roles.clients().stream()
                        .map(name -> beanFactory.getBean(name, RaftLockClient.class))
                        .toList();
        users = new HashSet<>(roles.users());
        graph.singletons()
                .forEach(
                        (name, bean) ->
                                AwaitedExecutor.of(bean).ifPresent(e -> executors.put(name, e)));
    }

    /**
     * Must be called by Spring, as its first destruction. It has then listed the beans to destroy,
     * and reaches the steps that are registered here only as the dependents of their beans.
     */
    void begin() {
        runningCalls.retain(beanFactory.getBeanProvider(RaftLockClient.class));
        runningCalls.await(RunningCalls.ALL_BEANS, timeout);
        closeClientsIfUnused();
        if (areClientsOpen()) {
            roles.outliving().forEach(this::postpone);
            Set<String> names = new HashSet<>(graph.singletons().keySet());
            names.addAll(lockedBeans);
            for (String name : names) {
                String step = "raftLockBeforeDestroy." + name;
                beanFactory.registerDisposableBean(step, () -> beforeDestroying(name));
                beanFactory.registerDependentBean(name, step);
            }
            startDeadline();
        }
    }

    private boolean areClientsOpen() {
        return closingClients.getCount() > 0;
    }

    private void beforeDestroying(String name) {
        if (name.equals(RunningCalls.BEAN_NAME)) {
            // No later step is certain to come.
            closeClients();
        }
        closeClientsIfUnused();
        if (!roles.outliving().contains(name) && areClientsOpen()) {
            closeLockedBeansFor(name);
        }
        runningCalls.admitOwnCalls(name);
        users.remove(name);
        if (!roles.outliving().contains(name)) {
            executors.remove(name);
        }
    }

    /** Closes the locked beans that cannot work once this bean is destroyed. */
    private void closeLockedBeansFor(String name) {
        Set<String> closing = new HashSet<>();
        roles.lingering()
                .forEach(
                        (bean, needed) -> {
                            if (needed.contains(name)) {
                                closing.add(bean);
                            }
                        });
        if (roles.lingering().containsKey(name)) {
            runningCalls.await(name::equals, timeout);
        } else if (lockedBeans.contains(name)) {
            closing.add(name);
        }
        if (!closing.isEmpty()) {
            // Spring would wait for these jobs only later, when they can no longer call the bean.
            executors.values().forEach(AwaitedExecutor::awaitJobs);
            runningCalls.close(closing::contains, timeout);
        }
    }

    private void closeClientsIfUnused() {
        if (areClientsOpen()
                && users.isEmpty()
                && executors.values().stream().noneMatch(AwaitedExecutor::hasJobs)) {
            closeClients();
        }
    }

    private void postpone(String name) {
        if (SpringField.DISPOSABLE_BEANS.read(beanFactory) instanceof Map<?, ?> disposables
                && disposables.get(name) instanceof DisposableBean bean) {
            // The replacement keeps the position.
            beanFactory.registerDisposableBean(
                    name,
                    () -> {
                        if (areClientsOpen()) {
                            postponed.put(name, bean);
                        } else {
                            bean.destroy();
                        }
                    });
        }
    }

    private void closeClients() {
        if (!areClientsOpen()) {
            return;
        }
        closingClients.countDown();
        runningCalls.close(RunningCalls.ALL_BEANS, timeout);
        long deadlineNanos = System.nanoTime() + remainingOrLastChance().toNanos();
        for (RaftLockClient client : clients) {
            // Not zero, which would free locks that are in use.
            client.close(Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
        }
        if (System.nanoTime() - deadlineNanos >= 0) {
            LOG.warn(
                    "some locks were still held when the client closed; raise {}, or, if a bean"
                            + " releases one when it is destroyed, inject the client into that bean",
                    ShutdownTimeout.PROPERTY);
        }
        postponed.forEach(Destruction::destroy);
    }

    private Duration remainingOrLastChance() {
        return Collections.max(List.of(timeout.remaining(), LAST_CHANCE));
    }

    @SuppressWarnings("InterruptedExceptionSwallowed") // Spring also only logs it
    private static void destroy(String name, DisposableBean bean) {
        try {
            bean.destroy();
        } catch (Exception failure) {
            LOG.warn("the bean \"{}\" could not be destroyed", name, failure);
        }
    }

    /**
     * Keeps the shutdown from hanging if a destroy method joins a thread that waits for a lock.
     * Holders keep their locks beyond this deadline.
     */
    private void startDeadline() {
        Duration rest = Collections.min(List.of(timeout.total(), remainingOrLastChance()));
        Duration limit =
                executors.values().stream()
                        .map(AwaitedExecutor::period)
                        .reduce(rest, Duration::plus);
        for (RaftLockClient client : clients) {
            Thread thread =
                    new Thread(() -> refuseAcquiresAfter(limit, client), "raft-lock-shutdown");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Runs on a thread of its own. */
    private void refuseAcquiresAfter(Duration limit, RaftLockClient client) {
        try {
            if (!closingClients.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "the client's users have not shut down within {} ms, so waiting and new"
                                + " acquires now fail; if they need longer, raise {}",
                        limit.toMillis(),
                        ShutdownTimeout.PROPERTY);
                client.close(Duration.ofDays(1));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
