import io.raftlock.client.*;

import org.springframework.boot.*;
import org.springframework.boot.autoconfigure.*;

@EnableAutoConfiguration
public class Main {
    public static void main(String[] args) throws InterruptedException {
        RaftLockClient client = SpringApplication.run(Main.class).getBean(RaftLockClient.class);
        while (!java.nio.file.Files.exists(java.nio.file.Path.of("../has-users"))) {
            Thread.sleep(50);
        }
        client.lock("orders/42").run(() -> System.out.println("worked under the lock"));
        Thread.currentThread().join();
    }
}
