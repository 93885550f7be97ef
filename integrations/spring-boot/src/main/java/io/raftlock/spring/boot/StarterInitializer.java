package io.raftlock.spring.boot;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;

/**
 * The checks that cannot rely on the auto-configuration, because they detect that it does not run.
 * Every version of Spring Boot finds this class in {@code spring.factories}.
 */
final class StarterInitializer
        implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (!BootVersion.isAtLeast(3, 1)) {
            throw new StartupException(
                    "The raft-lock starter requires Spring Boot 3.2 or later, but this application has %s."
                            .formatted(BootVersion.current()),
                    "Upgrade Spring Boot, or replace the starter with io.raftlock:raft-lock-client and"
                            + " @Locked with client.lock(name).run(...); see docs/develop/client.md.");
        }
        context.addApplicationListener(new UnconfiguredContexts());
    }

    /** Checks this context and its children, unless they check themselves. */
    private static final class UnconfiguredContexts
            implements ApplicationListener<ContextRefreshedEvent>, Ordered {

        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            if (event.getApplicationContext() instanceof ConfigurableApplicationContext context
                    && !context.containsLocalBean(LockedBeanCheck.BEAN_NAME)) {
                new LockedBeanCheck(
                                context.getBeanFactory(),
                                new StartupErrors(context.getEnvironment()))
                        .checkUnconfiguredContext();
            }
        }

        /** Runs before the listener that starts scheduled jobs. */
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }
    }
}
