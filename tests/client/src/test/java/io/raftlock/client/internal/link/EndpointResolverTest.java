package io.raftlock.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.SimulatedLoop;
import io.raftlock.io.NameLookups;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** Names whose addresses are many, move, or are not told in time. */
class EndpointResolverTest {
    private static final String NAME = "lock.test";
    private static final InetAddress A = address(1);
    private static final InetAddress B = address(2);
    private static final InetAddress C = address(3);

    private final SimulatedLoop loop = new SimulatedLoop();

    /** What the threads for look-ups have to do. */
    private final Queue<Runnable> lookups = new ArrayDeque<>();

    private final CachingService service = new CachingService();
    private final EndpointResolver resolver =
            new EndpointResolver(loop, this::startThread, service);
    private boolean isOutOfThreads;

    private void startThread(Runnable lookup) {
        if (isOutOfThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        lookups.add(lookup);
    }

    /** Keeps each answer by the very letters of the name, and for good. */
    private static final class CachingService implements NameLookups.Service {
        private final Map<String, InetAddress[]> kept = new HashMap<>();
        private InetAddress[] now = {A};
        private boolean tellsCapitals;
        boolean isDown;

        @Override
        public InetAddress[] addressesOf(String name) throws UnknownHostException {
            if (isDown) {
                throw new UnknownHostException(name);
            }
            boolean isKnown = tellsCapitals ? name.equals(NAME) : name.equalsIgnoreCase(NAME);
            if (!isKnown) {
                throw new UnknownHostException(name);
            }
            return kept.computeIfAbsent(name, anew -> now);
        }
    }

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
        } catch (UnknownHostException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private List<List<InetAddress>> ask(String name) {
        List<List<InetAddress>> answers = new ArrayList<>();
        resolver.resolve(name, answers::add);
        return answers;
    }

    private void answerLookups() {
        while (!lookups.isEmpty()) {
            lookups.remove().run();
        }
        loop.settle();
    }

    private List<InetAddress> find(String name) {
        List<List<InetAddress>> answers = ask(name);
        assertThat(answers).as("told from within the call").isEmpty();
        answerLookups();
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    @Test
    void theNewAddressOfANameIsFoundThoughTheOldOneIsCached() {
        assertThat(find(NAME)).containsExactly(A);
        for (InetAddress moved : List.of(B, C, A, B)) {
            service.now = new InetAddress[] {moved};
            List<InetAddress> found = find(NAME);
            assertThat(found).containsExactly(moved);
            assertThat(found.get(0)).hasToString("lock.test/" + moved.getHostAddress());
        }
    }

    @Test
    void aServiceThatTellsCapitalsFromSmallLettersIsAskedForTheNameAsItIs() {
        service.tellsCapitals = true;
        assertThat(find(NAME)).containsExactly(A);
        assertThat(find(NAME)).containsExactly(A);
        assertThat(find("nobody.test")).isEmpty();
    }

    @Test
    void allAddressesHaveTheirTurn() {
        service.now = new InetAddress[] {A, B, C};
        assertThat(find(NAME)).containsExactly(A, B, C);
        resolver.recordAttempt(A);
        loop.advance(Duration.ofMillis(1));
        assertThat(find(NAME)).containsExactly(B, C, A);
        resolver.recordAttempt(B);
        loop.advance(Duration.ofMillis(1));
        assertThat(find(NAME)).containsExactly(C, A, B);
        resolver.recordAttempt(C);
        loop.advance(Duration.ofMillis(1));
        assertThat(find(NAME)).containsExactly(A, B, C);
    }

    @Test
    void afterAWhileTheOrderIsThatOfTheNameService() {
        service.now = new InetAddress[] {A, B};
        resolver.recordAttempt(A);
        loop.advance(Duration.ofSeconds(11));
        assertThat(find(NAME)).containsExactly(A, B);
    }

    @Test
    void aSilentNameServiceIsAskedOnceForAllWhoWait() {
        List<List<List<InetAddress>>> all = List.of(ask(NAME), ask(NAME), ask(NAME));
        loop.advance(Duration.ofSeconds(20));
        assertThat(all).allMatch(List::isEmpty);
        assertThat(lookups).hasSize(1);
        answerLookups();
        assertThat(all).allMatch(answers -> answers.equals(List.of(List.of(A))));
    }

    @Test
    void aSlowNameServiceDoesNotHoldUpWhoHasItsLastAnswer() {
        find(NAME);
        List<List<InetAddress>> soon = ask(NAME);
        loop.advance(Duration.ofMillis(200));
        assertThat(soon).containsExactly(List.of(A));
        answerLookups();
        assertThat(soon).as("told once").hasSize(1);
        loop.advance(Duration.ofSeconds(31));
        List<List<InetAddress>> later = ask(NAME);
        loop.advance(Duration.ofSeconds(1));
        assertThat(later).as("however old it is").containsExactly(List.of(A));
    }

    @Test
    void aNameKeepsItsLastAddressesWhileLookUpsFail() {
        find(NAME);
        service.isDown = true;
        loop.advance(Duration.ofHours(1));
        assertThat(find(NAME)).containsExactly(A);
        assertThat(find(NAME)).containsExactly(A);

        service.isDown = false;
        service.now = new InetAddress[] {B};
        assertThat(find(NAME)).containsExactly(B);
    }

    @Test
    void aNameHasManySpellings() {
        Set<String> spellings = new HashSet<>();
        for (int number = 0; number < 64; number++) {
            String spelling = EndpointResolver.caseVariant("n-0.Lock-1", number);
            assertThat(spelling).isEqualToIgnoringCase("n-0.Lock-1");
            spellings.add(spelling);
        }
        assertThat(spellings).hasSize(32).contains("n-0.Lock-1", "N-0.lOCK-1");
        assertThat(EndpointResolver.caseVariant("10", 5)).isEqualTo("10");
    }

    @Test
    void withoutAThreadALookUpYieldsTheLastKnownAddresses() {
        isOutOfThreads = true;
        assertThat(find(NAME)).isEmpty();
        isOutOfThreads = false;
        assertThat(find(NAME)).containsExactly(A);
        isOutOfThreads = true;
        loop.advance(Duration.ofHours(1));
        assertThat(find(NAME)).containsExactly(A);
    }
}
