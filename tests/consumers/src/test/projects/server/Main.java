import com.lmax.disruptor.dsl.Disruptor;
import com.lmax.disruptor.util.DaemonThreadFactory;

import io.raftlock.client.RaftLockClient;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Runs a node, and passes a token of it through the real Disruptor. */
public class Main {
    public static void main(String[] args) throws Exception {
        var handled = new CompletableFuture<Long>();
        var disruptor = new Disruptor<long[]>(() -> new long[1], 8, DaemonThreadFactory.INSTANCE);
        disruptor.handleEventsWith((event, sequence, isLast) -> handled.complete(event[0]));
        disruptor.start();
        var config = ConfigLoader.load(Files.copy(Path.of("../own-node.yaml"), Path.of("node.yaml")));
        try (var node = RaftLockServer.start(config, (what, cause) -> System.exit(1));
                var client = RaftLockClient.builder().endpoints("own-1.example:7401").build();
                var grant = client.lock("orders/42").acquire()) {
            disruptor.publishEvent((event, sequence) -> event[0] = grant.token().value());
            System.out.println("handled the token: " + (handled.get() == grant.token().value()));
        }
    }
}
