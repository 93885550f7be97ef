import io.netty.util.Version;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;

/** Uses each library of a node: Netty, Jackson, Micrometer and Logback. */
public class Main {
    public static void main(String[] args) throws Exception {
        System.out.println("netty: " + Version.identify().get("netty-transport").artifactVersion());
        var config = ConfigLoader.load(Files.copy(Path.of("../node.yaml"), Path.of("node.yaml")));
        try (var node = RaftLockServer.start(config, (what, cause) -> System.exit(1));
                var client = RaftLockClient.builder().endpoints("full-1.example:7401").build();
                var grant = client.lock("orders/42").acquire()) {
            boolean isListed = get("http://full-1.example:7601/v1/locks").contains("orders/42");
            boolean isCounted = get("http://full-1.example:7501/metrics").contains("raftlock_");
            System.out.println("listed and counted: " + (isListed && isCounted));
        }
    }

    private static String get(String url) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url)).build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }
}
