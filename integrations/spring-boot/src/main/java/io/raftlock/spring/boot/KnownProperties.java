package io.raftlock.spring.boot;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.ResolvableType;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The names of the starter's properties, derived from the records that they are bound to. */
final class KnownProperties {
    static final List<Class<?>> RECORDS =
            List.of(RaftLockProperties.class, LockedProperties.class, EmbeddedNodeProperties.class);

    /** These are read one by one, before any record is bound. */
    private static final List<String> SWITCHES =
            List.of(
                    "raft-lock.enabled",
                    "raft-lock.embedded.enabled",
                    // Has no effect any more, and must not fail the startup.
                    "raft-lock.locked.fresh-persistence-context",
                    RedissonConfiguration.STAGE,
                    TemporaryNode.PROPERTY,
                    StartupErrors.STRICT);

    private final List<PropertyName> values = new ArrayList<>();
    private final List<PropertyName> maps = new ArrayList<>();

    KnownProperties() {
        SWITCHES.forEach(name -> values.add(PropertyName.ofProperty(name)));
        for (Class<?> type : RECORDS) {
            String prefix = type.getAnnotation(ConfigurationProperties.class).value();
            add(prefix, ResolvableType.forClass(type));
        }
    }

    private void add(String name, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw.isRecord()) {
            for (RecordComponent component : raw.getRecordComponents()) {
                String dashed =
                        component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
                add(name + "." + dashed, ResolvableType.forType(component.getGenericType()));
            }
        } else if (raw == Map.class) {
            maps.add(PropertyName.ofProperty(name));
        } else if (raw == List.class) {
            if (!type.getGeneric(0).toClass().isRecord()) {
                values.add(PropertyName.ofProperty(name));
            }
            add(name + "[0]", type.getGeneric(0));
        } else {
            values.add(PropertyName.ofProperty(name));
        }
    }

    /** Returns whether Spring Boot binds a value with this name to one of the properties. */
    boolean contains(PropertyName name) {
        return values.stream().anyMatch(name::bindsTo) || maps.stream().anyMatch(name::isBelow);
    }

    /** Returns whether the name has known properties below it, as {@code raft-lock.tls} does. */
    boolean isGroup(PropertyName name) {
        return all().anyMatch(known -> known.isBelow(name))
                || maps.stream().anyMatch(name::bindsTo);
    }

    /** Returns whether the name begins like those of a group, whatever its separators are. */
    boolean isInGroup(PropertyName name) {
        return all().anyMatch(name::startsWithGroupOf);
    }

    /**
     * Returns the most similar name, preferring one that is only in the wrong place. For a group
     * such as {@code raft-lock.tls}, that is its switch.
     */
    PropertyName nearest(PropertyName name) {
        PropertyName enabled = PropertyName.ofProperty(name.text() + ".enabled");
        if (isGroup(name) && contains(enabled)) {
            return enabled;
        }
        return all().max(Comparator.comparing(name::endsLike).thenComparingDouble(name::similarity))
                .orElseThrow();
    }

    private Stream<PropertyName> all() {
        return Stream.concat(values.stream(), maps.stream());
    }
}
