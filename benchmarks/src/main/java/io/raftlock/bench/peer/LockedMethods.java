package io.raftlock.bench.peer;

import io.raftlock.client.RaftLockClient;
import io.raftlock.spring.boot.Locked;
import io.raftlock.spring.boot.RaftLockAutoConfiguration;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/** A Spring bean with a {@link Locked} method for each type of lock that the annotation offers. */
public class LockedMethods {

    /** Returns the bean of a new application context, which needs no closing. */
    public static LockedMethods on(RaftLockClient client) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        // The starter would take the benchmarks' own properties for misspelt ones.
        context.getEnvironment()
                .getPropertySources()
                .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        context.registerBean(RaftLockClient.class, () -> client);
        context.register(RaftLockAutoConfiguration.class, LockedMethods.class);
        context.refresh();
        return context.getBean(LockedMethods.class);
    }

    @Locked(name = "#{#name}", maxWait = "30s")
    public void mutex(String name, Runnable task) {
        task.run();
    }

    @Locked(
            names = {"#{#name}/a", "#{#name}/b", "#{#name}/c"},
            maxWait = "30s")
    public void set(String name, Runnable task) {
        task.run();
    }

    @Locked(name = "#{#name}", mode = Locked.Mode.READ, maxWait = "30s")
    public void read(String name, Runnable task) {
        task.run();
    }

    @Locked(name = "#{#name}", mode = Locked.Mode.WRITE, maxWait = "30s")
    public void write(String name, Runnable task) {
        task.run();
    }

    @Locked(name = "#{#name}", permits = "3", maxWait = "30s")
    public void permit(String name, Runnable task) {
        task.run();
    }
}
