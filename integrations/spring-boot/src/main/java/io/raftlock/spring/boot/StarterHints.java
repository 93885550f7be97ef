package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;

import java.util.List;

/** The reflection that the starter needs in the native image of any application. */
final class StarterHints implements RuntimeHintsRegistrar {

    /** The classes whose presence {@link LockedInterceptor#isPresent} checks at run time. */
    private static final List<String> OPTIONAL_CLASSES =
            List.of(
                    MyBatisSessions.HOLDER,
                    TransactionConnections.HOLDER,
                    "jakarta.persistence.EntityManager",
                    "org.hibernate.engine.spi.SessionImplementor",
                    "org.redisson.api.RedissonClient",
                    "org.springframework.orm.jpa.EntityManagerHolder",
                    "org.springframework.transaction.support.TransactionSynchronization");

    /** {@link CollectionUpdate} exchanges what Hibernate's collections wrap. */
    private static final List<String> COLLECTIONS = List.of("Bag", "List", "Map", "Set");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        // Spring Boot covers only the properties that are beans, and not their record components.
        Class<?>[] records = KnownProperties.RECORDS.toArray(Class<?>[]::new);
        BindableRuntimeHintsRegistrar.forTypes(records).registerHints(hints);
        new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), records);
        for (SpringField field : SpringField.values()) {
            field.find().ifPresent(hints.reflection()::registerField);
        }
        hints.reflection()
                .registerTypeIfPresent(
                        classLoader,
                        EndedContext.STATE_CLASS,
                        type ->
                                type.withMethod(
                                        EndedContext.DATA_GETTER,
                                        List.of(),
                                        ExecutableMode.INVOKE));
        for (String kind : COLLECTIONS) {
            hints.reflection()
                    .registerTypeIfPresent(
                            classLoader,
                            "org.hibernate.collection.spi.Persistent" + kind,
                            MemberCategory.DECLARED_FIELDS);
        }
        for (String name : OPTIONAL_CLASSES) {
            hints.reflection().registerTypeIfPresent(classLoader, name);
        }
    }
}
