package io.raftlock.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.io.HostPort;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which nodes a client tries, and in which order. */
class EndpointsTest {
    private static final HostPort A = node("a");
    private static final HostPort B = node("b");
    private static final HostPort C = node("c");
    private static final HostPort D = node("d");
    private static final HostPort E = node("e");

    private final Endpoints endpoints = new Endpoints(List.of(A, B, C), new Random(1));

    private static HostPort node(String host) {
        return new HostPort(host, 7401);
    }

    private List<HostPort> next(int count) {
        return Stream.generate(() -> endpoints.next(none -> false, any -> true))
                .limit(count)
                .flatMap(List::stream)
                .toList();
    }

    private void fail(HostPort... nodes) {
        Arrays.stream(nodes).forEach(node -> endpoints.setProblem(node, "refused", false));
    }

    @Test
    void allNodesTakeTurns() {
        assertThat(next(3)).containsExactlyInAnyOrder(A, B, C);
        assertThat(next(3)).containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void aMemberWithAConnectionIsPassedOver() {
        endpoints.learnMembers(List.of(A, B, C), A);

        assertThat(endpoints.next(List.of(A, B)::contains, any -> true)).contains(C);
        assertThat(endpoints.next(all -> true, any -> true)).isEmpty();
    }

    @Test
    void aLoadBalancerIsItsOwnAlternative() {
        Endpoints balanced = new Endpoints(List.of(E), new Random(1));
        balanced.reached(E, "n1");
        balanced.learnMembers(List.of(A, B, C), E);

        assertThat(balanced.next(E::equals, any -> true))
                .hasSize(2)
                .startsWith(E)
                .containsAnyOf(A, B, C);
    }

    @Test
    void theMembersReplaceWhatWasLearntBefore() {
        fail(A);
        endpoints.learn(E);
        endpoints.learnMembers(List.of(A, D), A);
        assertThat(next(40)).contains(A, B, C, D).doesNotContain(E);
        endpoints.learnMembers(List.of(A, E), A);
        assertThat(next(40)).contains(A, B, C, E).doesNotContain(D);
    }

    @Test
    void configuredNodesThatAreNoMembersAreTriedOnlyBesideMembersThatFail() {
        endpoints.learnMembers(List.of(C, D, E), D);
        assertThat(next(21)).containsOnly(C, D, E);
        fail(C, D, E);
        assertThat(next(3)).hasSize(6).containsOnly(A, B, C, D, E);
    }

    @Test
    void soAreMembersWithAddressesUnlikeThoseThatTheClientUsesUntilTheyAnswer() {
        endpoints.learnMembers(List.of(D, E), A);
        assertThat(next(21)).containsOnly(A, B, C);
        endpoints.reached(D, "n4");
        assertThat(next(4)).containsExactlyInAnyOrder(A, B, C, D);
        fail(A, B, C, D);
        assertThat(next(1)).hasSize(2).endsWith(E);
    }

    @Test
    void whileAllNodesFailEachGetsItsTurn() {
        for (int round = 0; round < 5; round++) {
            List<HostPort> tried = next(3);
            assertThat(tried).containsExactlyInAnyOrder(A, B, C);
            fail(tried.toArray(HostPort[]::new));
        }
    }

    @Test
    void aListWithoutAddressesChangesNothing() {
        endpoints.learnMembers(List.of(A, D), A);
        endpoints.learnMembers(List.of(), A);
        assertThat(next(40)).contains(D);
    }

    @Test
    void atMostSixteenNodesAreLearnt() {
        List<HostPort> many = IntStream.range(0, 100).mapToObj(n -> node("n" + n)).toList();
        endpoints.learnMembers(many, A);
        many.subList(50, 100).forEach(endpoints::learn);
        fail(A);
        assertThat(next(200).stream().distinct()).hasSize(3 + 16).contains(many.get(99));
    }

    @Test
    void failuresNameWhatWasLearntApart() {
        fail(A);
        assertThat(endpoints.failures()).isEqualTo("a:7401 (refused), b:7401, c:7401");
        endpoints.learnMembers(List.of(A, D, E), A);
        fail(D);
        assertThat(endpoints.failures())
                .isEqualTo(
                        "a:7401 (refused), b:7401, c:7401, and these addresses from the cluster: d:7401 (refused), e:7401");
    }

    @Test
    void whatANodeNamesMayBeAnything() {
        List<String> bad = new ArrayList<>(List.of("", ":", "a", "a:0", "a:70000", "a b:1"));
        bad.addAll(List.of("a\n:1", "\u0000:1", "a:1\n", "\u0085x:1", "::1:1", "[]:1"));
        assertThat(bad).allSatisfy(text -> assertThat(HostPort.tryParse(text)).isEmpty());
        assertThat(HostPort.tryParse("[::1]:7401")).contains(new HostPort("[::1]", 7401));
    }
}
