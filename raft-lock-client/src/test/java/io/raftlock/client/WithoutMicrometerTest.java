package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.File;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Micrometer is optional for programs. */
class WithoutMicrometerTest {

    /** Runs where Micrometer is missing. */
    public static final class Program implements Callable<String> {
        @Override
        public String call() {
            try (RaftLockClient client =
                    RaftLockClient.builder().endpoints("127.0.0.1:1").clientName("a").build()) {
                DistributedLock lock = client.lock("k");
                String description = lock + " of " + client;
                lock.runAsync(() -> new CompletableFuture<Void>()).cancel(false);
                // Frameworks inspect beans, which loads the types in their signatures.
                for (Object bean : List.of(client, lock, client.semaphore("s", 1))) {
                    Method[] unused = bean.getClass().getDeclaredMethods();
                }
                return description;
            }
        }
    }

    @Test
    void aClientWorksWithoutIt() throws Exception {
        URL[] classPath =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> !entry.contains("micrometer"))
                        .map(WithoutMicrometerTest::toUrl)
                        .toArray(URL[]::new);
        // Stays open: the client's I/O thread ends a little later, and loads classes until then.
        ClassLoader loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader());
        assertThatThrownBy(() -> loader.loadClass("io.micrometer.core.instrument.MeterRegistry"))
                .isInstanceOf(ClassNotFoundException.class);
        Callable<?> program =
                (Callable<?>)
                        loader.loadClass(Program.class.getName())
                                .getDeclaredConstructor()
                                .newInstance();
        assertThat(program.call()).isEqualTo("DistributedLock[k] of RaftLockClient[a, NONE]");
    }

    private static URL toUrl(String entry) {
        try {
            return Path.of(entry).toUri().toURL();
        } catch (MalformedURLException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
