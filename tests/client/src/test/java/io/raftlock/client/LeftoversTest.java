package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.internal.link.IoThreads;
import io.raftlock.client.internal.link.NettyLoop;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** What a client keeps of the thread that made it and made the first calls: nothing. */
class LeftoversTest {
    private static final InheritableThreadLocal<Object> OF_REQUEST = new InheritableThreadLocal<>();

    /** A program within a server: has a class loader of its own, which has loaded this class. */
    private static final class Program extends ClassLoader {
        Program() {
            super(Program.class.getClassLoader());
        }

        Runnable caller(Runnable callee) throws IOException, ReflectiveOperationException {
            String name = Caller.class.getName();
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] code = in.readAllBytes();
                return (Runnable)
                        defineClass(name, code, 0, code.length)
                                .getConstructor(Runnable.class)
                                .newInstance(callee);
            }
        }
    }

    /** Stands on the stack while others work. */
    public record Caller(Runnable callee) implements Runnable {
        @Override
        public void run() {
            callee.run();
        }
    }

    private RaftLockClient client;
    private WeakReference<Object> data;
    private WeakReference<ClassLoader> program;

    /** Makes a client, and has it start each kind of thread that it has. */
    private void useLocks() {
        NettyLoop loop = new NettyLoop(new IoThreads(1));
        FutureTask<ScriptedCluster> cluster = new FutureTask<>(() -> new ScriptedCluster(loop, 0));
        loop.execute(cluster);
        try {
            client =
                    RaftLockClient.builder()
                            .endpoints(cluster.get().endpoints())
                            .build(TestPlatform.of(loop, cluster.get(), 1));
        } catch (ExecutionException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
        client.lock("k").acquireAsync().thenCompose(LockGrant::releaseAsync).join();
        client.lock("k").lock();
        client.lock("k").unlock();
    }

    @Test
    void aClientKeepsNothingOfTheRequestThatMadeIt() throws Exception {
        Thread request =
                new Thread(
                        () -> {
                            Program of = new Program();
                            program = new WeakReference<>(of);
                            Thread.currentThread().setContextClassLoader(of);
                            OF_REQUEST.set(new Object());
                            data = new WeakReference<>(OF_REQUEST.get());
                            try {
                                of.caller(this::useLocks).run();
                            } catch (IOException | ReflectiveOperationException failed) {
                                throw new AssertionError(failed);
                            }
                        });
        request.start();
        request.join();
        request = null;
        for (int collections = 0; collections < 200 && isKept(); collections++) {
            System.gc();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertThat(data.get()).as("what a thread inherits").isNull();
        assertThat(program.get()).as("whose code was on the stack").isNull();
        assertThat(client.sessionState()).isEqualTo(SessionState.ACTIVE);
        client.close();
    }

    private boolean isKept() {
        return data.get() != null || program.get() != null;
    }
}
