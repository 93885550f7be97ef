import io.raftlock.client.*;
import io.raftlock.embedded.*;
import java.nio.file.Path;

public class Main {
    public static void main(String[] args) throws InterruptedException {
        com.lmax.disruptor.RingBuffer.createSingleProducer(Object::new, 8);
        {{docs/develop/embedded.md java}}
        while (!java.nio.file.Files.exists(java.nio.file.Path.of("../has-users"))) {
            Thread.sleep(50);
        }
        client.lock("orders/42").run(() -> System.out.println("worked under the lock"));
        Thread.currentThread().join();
    }

    static void alert(String message) {
        System.out.println(message);
    }
}
