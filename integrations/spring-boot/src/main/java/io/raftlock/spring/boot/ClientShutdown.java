package io.raftlock.spring.boot;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps Spring from stopping a lifecycle bean under a running {@link Locked} method, and prepares
 * the {@link Destruction} that follows. Runs on the thread that closes the context.
 */
final class ClientShutdown
        implements SmartLifecycle, ApplicationListener<ContextClosedEvent>, Ordered {
    /**
     * Web servers, listeners, schedulers and executors have higher phases, and stop first.
     * Connection factories have phase 0 or less.
     */
    private static final int PHASE = 1;

    private static final String FIRST_STEP = "raftLockDestruction";

    private final ConfigurableApplicationContext context;
    private final RunningCalls runningCalls;
    private final ShutdownTimeout timeout;
    private volatile boolean isRunning;

    /** A context that is only stopped may be started again. */
    private volatile boolean isContextClosing;

    ClientShutdown(ConfigurableApplicationContext context, RunningCalls runningCalls) {
        this.context = context;
        this.runningCalls = runningCalls;
        timeout = new ShutdownTimeout(context.getEnvironment());
    }

    /** The shutdown would not wait for an asynchronous listener. */
    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** A listener that throws keeps the later ones from running. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    public void onApplicationEvent(ContextClosedEvent event) {
        // Events of child contexts arrive here too.
        if (event.getApplicationContext() == context
                && !isContextClosing
                && context.getBeanFactory() instanceof DefaultListableBeanFactory beanFactory) {
            isContextClosing = true;
            delayLifecycleBeans(beanFactory);
        }
    }

    /**
     * Waits only for the methods whose bean uses a lifecycle bean. Any other method may be running
     * until that lifecycle bean tells it to stop.
     */
    private void delayLifecycleBeans(DefaultListableBeanFactory beanFactory) {
        BeanGraph graph = new BeanGraph(beanFactory);
        for (String name : graph.namesOf(Lifecycle.class::isAssignableFrom)) {
            Set<String> users = new HashSet<>(graph.withDependents(List.of(name)));
            users.retainAll(runningCalls.lockedBeans());
            users.remove(name);
            if (!users.isEmpty()) {
                // Spring stops a bean's dependents first, whatever their phase.
                String step = "raftLockBeforeStop." + name;
                beanFactory.registerSingleton(
                        step, new StopStep(() -> runningCalls.await(users::contains, timeout)));
                beanFactory.registerDependentBean(name, step);
            }
        }
    }

    private record StopStep(Runnable action) implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {
            action.run();
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    @Override
    public void start() {
        isRunning = true;
        if (context.getBeanFactory() instanceof DefaultListableBeanFactory beanFactory) {
            // After a restart, the next stop must register it anew to be the last.
            beanFactory.destroySingleton(FIRST_STEP);
        }
    }

    @Override
    public void stop() {
        isRunning = false;
        if (context.getBeanFactory() instanceof DefaultListableBeanFactory beanFactory) {
            if (isContextClosing) {
                awaitMethods(new BeanGraph(beanFactory));
            }
            // Spring destroys the last registration first.
            beanFactory.registerDisposableBean(FIRST_STEP, () -> beginDestruction(beanFactory));
        }
    }

    /**
     * Methods may also use lifecycle beans that were not injected, so this waits for all, except
     * for those that a lifecycle bean may end when it stops.
     */
    private void awaitMethods(BeanGraph graph) {
        List<String> running =
                graph.singletons().entrySet().stream()
                        .filter(bean -> isRunningInApplication(bean.getValue()))
                        .map(Map.Entry::getKey)
                        .toList();
        Set<String> endedLater = graph.withDependencies(running);
        runningCalls.await(bean -> !endedLater.contains(bean), timeout);
    }

    private static boolean isRunningInApplication(Object bean) {
        return bean instanceof Lifecycle lifecycle
                && !(bean instanceof StopStep || bean instanceof LifecycleProcessor)
                && lifecycle.isRunning();
    }

    private void beginDestruction(DefaultListableBeanFactory beanFactory) {
        if (!isRunning) {
            new Destruction(beanFactory, runningCalls, timeout).begin();
        }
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
