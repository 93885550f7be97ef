package io.raftlock.spring.boot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ObjectUtils;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reports the names, never the values, of properties under {@code raft-lock} that nothing binds. As
 * a post-processor it runs before any bean is created, and so before the client connects.
 */
final class UnknownProperties implements BeanFactoryPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownProperties.class);

    /** Kubernetes sets these in every pod, for each service in its namespace. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT|PORT_\\d+_.+)");

    /** The similarity above which a name differs by about one letter in ten. */
    private static final double TYPO = 0.88;

    private static final double SIMILAR = 0.75;
    private static final PropertyName EMBEDDED = PropertyName.ofProperty("raft-lock.embedded");

    private final KnownProperties known = new KnownProperties();
    private final ConfigurableEnvironment environment;

    UnknownProperties(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {
        Set<PropertyName> unknown = new LinkedHashSet<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> enumerable) {
                for (String text : enumerable.getPropertyNames()) {
                    PropertyName name =
                            source instanceof SystemEnvironmentPropertySource && !text.contains(".")
                                    ? PropertyName.ofVariable(text)
                                    : PropertyName.ofProperty(text);
                    if (name.isOurs() && isMistake(name, source)) {
                        unknown.add(name);
                    }
                }
            }
        }
        if (!unknown.isEmpty() && StartupErrors.isStrict(environment)) {
            throw new StartupException(
                    unknown.stream()
                            .map(name -> describe(name, "is not allowed"))
                            .collect(Collectors.joining(" ")),
                    "Correct the name, or remove the setting.");
        }
        unknown.forEach(this::report);
    }

    private String describe(PropertyName name, String consequence) {
        PropertyName nearest = known.nearest(name);
        String message =
                name.isVariable()
                        ? "unknown environment variable %s %s; did you mean %s?"
                                .formatted(name, consequence, nearest.asVariable())
                        : "unknown property %s %s; did you mean %s?"
                                .formatted(name, consequence, nearest);
        return name.isBelow(EMBEDDED)
                ? "%s Other settings of the node belong under %s.options"
                        .formatted(message, EMBEDDED)
                : message;
    }

    private boolean isMistake(PropertyName name, PropertySource<?> source) {
        if (known.contains(name)
                || (known.isGroup(name) && ObjectUtils.isEmpty(source.getProperty(name.text())))
                || (name.isVariable() && SERVICE_LINK.matcher(name.text()).matches())) {
            return false;
        }
        // Nodes and the command line have variables of their own that begin with RAFT_LOCK_.
        return !name.isLegacyVariable()
                || known.isInGroup(name)
                || name.similarity(known.nearest(name)) > TYPO;
    }

    private void report(PropertyName name) {
        PropertyName nearest = known.nearest(name);
        String message = describe(name, "is ignored");
        boolean isAboutTls =
                name.hasWord("tls")
                        || (nearest.hasWord("tls") && name.similarity(nearest) > SIMILAR);
        if (!name.isBelow(EMBEDDED) && isAboutTls && isTlsLeftOff()) {
            LOG.error(
                    "{} No other property enables TLS, so the client's requests and any secret are"
                            + " sent unencrypted, unless your code enables it",
                    message);
        } else {
            LOG.warn("{}", message);
        }
    }

    /** Returns false if TLS is on, or was turned off on purpose. */
    private boolean isTlsLeftOff() {
        try {
            RaftLockProperties.Tls tls =
                    Binder.get(environment)
                            .bindOrCreate("raft-lock.tls", RaftLockProperties.Tls.class);
            return tls.enabled() == null && !tls.isUsed();
        } catch (BindException invalid) {
            // Binding the client's properties reports this, and no client is created.
            return false;
        }
    }
}
