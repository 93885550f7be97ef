package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The one-line examples in the table of docs/develop/lock-types.md, exactly as they appear there.
 */
class LockTypesPageTest extends ThreadedClient {
    private static final Path PAGE = SourceTree.file("docs/develop/lock-types.md");
    private static final Path THIS_FILE =
            Path.of("src/test/java/io/raftlock/client/LockTypesPageTest.java");
    private static final Pattern LINE =
            Pattern.compile("(?m)^\\|[^|]+\\| `[^`]*client\\.[^`]+` \\|$");

    private final List<String> done = new ArrayList<>();

    private record Listener(BlockingQueue<String> events) implements LeaderListener {
        @Override
        public void onElected(FencingToken token) {
            events.add("elected");
        }

        @Override
        public void onRevoked() {
            events.add("revoked");
        }
    }

    private void work() {
        done.add("work");
    }

    private void store(FencingToken token) {
        assertThat(token.value()).isPositive();
        done.add("store");
    }

    @Test
    @SuppressWarnings("try") // the permit is there to be closed
    void theLinesDoWhatTheTableSays() throws Exception {
        client.lock("orders/42").run(() -> work());
        client.readWriteLock("prices").readLock().run(() -> work());
        client.readWriteLock("prices").writeLock().run(() -> work());
        try (LockGrant permit = client.semaphore("printers", 3).acquire()) {
            work();
        }
        client.lockSet("stock", "orders").run(() -> work());
        client.latch("imported", 3).countDown(3);
        client.latch("imported", 3).await();
        String customer = "Zo\u00eb";
        client.striped("customers", 64).get(customer).run(() -> work());
        BlockingQueue<String> elections = new LinkedBlockingQueue<>();
        LeaderListener listener = new Listener(elections);
        client.election("scheduler").campaign(listener);
        assertThat(elections.poll(Patience.SECONDS, TimeUnit.SECONDS)).isEqualTo("elected");
        try (LockGrant grant = client.lock("report").acquire()) {
            store(grant.token());
        }
        assertThat(done).containsExactly("work", "work", "work", "work", "work", "work", "store");
        for (String name : List.of("orders/42", "customers#42", "prices", "printers", "report")) {
            assertThat(onLoop(() -> server.isHeld(name))).as(name).isFalse();
        }
    }

    @Test
    void theTableHasNoOtherLines() throws IOException {
        String code = withoutBlanks(Files.readString(THIS_FILE));
        List<String> lines =
                LINE.matcher(Files.readString(PAGE))
                        .results()
                        .map(MatchResult::group)
                        .map(row -> row.substring(row.indexOf('`') + 1, row.lastIndexOf('`')))
                        .toList();
        assertThat(lines).hasSize(9).allMatch(line -> code.contains(withoutBlanks(line)));
    }

    private static String withoutBlanks(String text) {
        return text.replaceAll("\\s", "");
    }
}
