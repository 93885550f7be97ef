package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A client that has sent billions of requests. Its numbers then overlap those of HTTP callers. */
class OldClientTest extends SimulatedClient {

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32})
    void waitsAndRetriesWorkWhileRequestNumbersOutgrowAnInt(long boundary) throws Exception {
        skipNumbersTo(boundary - 10);
        LockGrant first = grant();
        Set<Long> numbers = new HashSet<>();
        cluster.answersInstead =
                request ->
                        request instanceof Request.Numbered numbered
                                        && numbers.add(numbered.number())
                                ? new Response.Unknown("leader changed")
                                : null;
        List<FencingToken> tokens = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            lock.acquireAsync()
                    .thenAccept(
                            grant -> {
                                tokens.add(grant.token());
                                grant.releaseAsync();
                            });
        }

        // Far longer than the leader keeps the wait of an HTTP caller that does not poll.
        loop.advance(Duration.ofMinutes(1));
        assertThat(server.waiters("k")).isEqualTo(20);
        first.releaseAsync();
        loop.advance(Duration.ofMinutes(1));

        assertThat(numbers).contains(boundary - 1, boundary, boundary + 1);
        assertThat(tokens).hasSize(20).isSorted().doesNotHaveDuplicates();
        assertThat(server.isHeld("k")).isFalse();
    }

    private void skipNumbersTo(long number) throws ReflectiveOperationException {
        Object owner = client;
        for (String name : List.of("core", "router", "keeper")) {
            owner = field(owner, name).get(owner);
        }
        field(owner, "lastUsedNumber").set(owner, number);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
