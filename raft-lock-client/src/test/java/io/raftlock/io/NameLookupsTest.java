package io.raftlock.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

class NameLookupsTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final NameLookups lookups =
            new NameLookups(
                    tasks::add, name -> new InetAddress[] {InetAddress.getLoopbackAddress()});

    @Test
    void aNameServiceThatHangsOccupiesOneThreadForEachName() {
        CompletableFuture<List<InetAddress>> first = lookups.lookUp("n1");

        assertThat(lookups.lookUp("n1")).isSameAs(first);
        assertThat(lookups.lookUp("n2")).isNotSameAs(first);
        assertThat(tasks).hasSize(2);
    }

    @Test
    void anAnswerIsNotReused() {
        CompletableFuture<List<InetAddress>> first = lookups.lookUp("n1");
        tasks.remove().run();

        assertThat(first).isCompletedWithValue(List.of(InetAddress.getLoopbackAddress()));
        assertThat(lookups.lookUp("n1")).isNotDone();
    }
}
