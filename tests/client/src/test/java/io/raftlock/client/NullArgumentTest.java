package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Every argument of every public method, left out. */
class NullArgumentTest extends SimulatedClient {
    private static final Map<Class<?>, Object> GOOD =
            Map.ofEntries(
                    Map.entry(String.class, "text"),
                    Map.entry(String[].class, new String[] {"host:1"}),
                    Map.entry(int.class, 1),
                    Map.entry(long.class, 1L),
                    Map.entry(FencingToken.class, new FencingToken(1)),
                    Map.entry(DetachedHold.class, new DetachedHold("text", new FencingToken(1), 1)),
                    Map.entry(TimeUnit.class, TimeUnit.SECONDS),
                    Map.entry(Duration.class, Duration.ofSeconds(1)),
                    Map.entry(AcquireOptions.class, AcquireOptions.defaults()),
                    Map.entry(Consumer.class, (Consumer<Object>) told -> {}),
                    Map.entry(Runnable.class, (Runnable) () -> {}),
                    Map.entry(Callable.class, (Callable<Object>) () -> 1),
                    Map.entry(Supplier.class, (Supplier<Object>) () -> 1),
                    Map.entry(Function.class, (Function<Object, Object>) any -> 1),
                    Map.entry(MeterRegistry.class, new SimpleMeterRegistry()),
                    Map.entry(ObservationRegistry.class, ObservationRegistry.NOOP),
                    Map.entry(UnavailablePolicy.class, UnavailablePolicy.REFUSE),
                    Map.entry(Credentials.class, new Credentials("user", "secret")),
                    Map.entry(TlsOptions.class, TlsOptions.defaults()),
                    Map.entry(CompletionStage.class, CompletableFuture.completedFuture(1)),
                    Map.entry(Path.class, Path.of("file")),
                    Map.entry(char[].class, new char[1]),
                    Map.entry(Map.class, Map.of()),
                    Map.entry(Executor.class, (Executor) Runnable::run),
                    Map.entry(SessionListener.class, new SessionListener() {}));

    /** In which nothing has always meant the default: programs may count on it. */
    private static final Set<String> OPTIONAL =
            Set.of("onProgress", "callbackExecutor", "removeSessionListener");

    static Stream<Arguments> arguments() {
        return Stream.of(
                        RaftLockClient.class,
                        RaftLockClient.Builder.class,
                        DistributedLock.class,
                        DistributedSemaphore.class,
                        AcquireOptions.class,
                        TlsOptions.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !OPTIONAL.contains(method.getName()))
                .flatMap(
                        method ->
                                IntStream.range(0, method.getParameterCount())
                                        .filter(at -> !method.getParameterTypes()[at].isPrimitive())
                                        .mapToObj(at -> Arguments.of(method, at)));
    }

    private Object target(Method method) {
        return Stream.of(
                        client,
                        lock,
                        client.semaphore("s", 1),
                        RaftLockClient.builder(),
                        AcquireOptions.defaults(),
                        TlsOptions.defaults())
                .filter(method.getDeclaringClass()::isInstance)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("arguments")
    void aMissingArgumentIsRefusedAtOnceByItsName(Method method, int missing) {
        Object[] arguments = Stream.of(method.getParameterTypes()).map(GOOD::get).toArray();
        assertThat(arguments).doesNotContainNull();
        arguments[missing] = null;
        assertThatThrownBy(() -> method.invoke(target(method), arguments))
                .isInstanceOf(InvocationTargetException.class)
                .cause()
                .isInstanceOf(NullPointerException.class)
                .message()
                .matches("[a-z][A-Za-z]*");
        assertThat(cluster.connects).isEmpty();
    }

    @Test
    void nothingMayStandForTheDefaultWhereItAlwaysDid() {
        RaftLockClient.builder().callbackExecutor(null);
        client.removeSessionListener(null);
        assertThat(lock.acquireAsync(AcquireOptions.defaults().onProgress(null))).isNotNull();
    }

    @Test
    void aMissingEndpointAmongOthersIsRefusedToo() {
        assertThatNullPointerException()
                .isThrownBy(() -> RaftLockClient.builder().endpoints("host:1", null))
                .withMessage("address");
    }
}
