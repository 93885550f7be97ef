import io.raftlock.client.*;
import org.springframework.boot.*;
import org.springframework.boot.autoconfigure.*;

@EnableAutoConfiguration
public class Main {
    public static void main(String[] args) throws InterruptedException {
        RaftLockClient client = SpringApplication.run(Main.class).getBean(RaftLockClient.class);
        client.lock("orders/42").run(() -> System.out.println("worked under the lock"));
        Thread.currentThread().join();
    }
}
