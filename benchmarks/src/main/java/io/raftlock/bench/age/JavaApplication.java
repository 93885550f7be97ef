package io.raftlock.bench.age;

import io.raftlock.bench.load.LoadFailure;
import io.raftlock.bench.load.LoadProcess;
import io.raftlock.bench.load.Parent;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;

import org.HdrHistogram.Recorder;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * An application with a long-lived Java client, in a process of its own so that it can be measured.
 * Answers each line of its input with its median latency, and fails if it has lost its lock.
 */
public final class JavaApplication {
    private JavaApplication() {}

    /** Takes the CA file and the endpoints, and runs until its input ends. */
    public static void main(String[] arguments) throws InterruptedException {
        Parent parent = Parent.watch();
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .tls(TlsOptions.defaults().authority(Path.of(arguments[0])))
                        .endpoints(Arrays.copyOfRange(arguments, 1, arguments.length));
        try (RaftLockClient client = builder.build();
                Routines routines = new Routines()) {
            LockGrant lifelong = client.lock("lifelong/java").acquire();
            Recorder latency =
                    routines.timed(
                            100, "orders", turn -> client.lock("orders/" + turn).acquire().close());
            for (int i = 0; i < 2; i++) {
                routines.every(400, "mixed locks", turn -> useOtherKind(client, turn));
            }
            routines.every(
                    4_000,
                    "short-lived clients",
                    turn -> {
                        try (RaftLockClient job = builder.build()) {
                            LockGrant _ = job.lock("jobs/" + turn).acquire();
                        }
                    });
            System.out.println(LoadProcess.READY);
            for (parent.line(); lifelong.isHeld(); parent.line()) {
                routines.check();
                System.out.println(LoadProcess.MEASURED + Routines.medianMillis("Java", latency));
            }
            System.out.println(LoadProcess.FAILURE + "it has lost its lock");
        }
    }

    private static void useOtherKind(RaftLockClient client, long turn) throws InterruptedException {
        switch ((int) (turn % 5)) {
            case 0 -> client.lock("contended").acquire().close();
            case 1 -> client.readWriteLock("documents/" + turn).readLock().acquire().close();
            case 2 -> client.lockSet("accounts/" + turn, "accounts/bank").acquire().close();
            case 3 -> client.semaphore("pools/" + turn, 3).acquire().close();
            default -> {
                if (client.lock("lifelong/http").tryLock(20, TimeUnit.MILLISECONDS)) {
                    throw new LoadFailure("the HTTP client has lost its lock");
                }
            }
        }
    }
}
