package io.raftlock.spring.boot;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;

final class Environments {
    private Environments() {}

    /** A strict application would reject the build's system properties under {@code raftlock}. */
    static ConfigurableEnvironment withoutSystemProperties() {
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        return environment;
    }
}
