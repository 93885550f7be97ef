package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.client.internal.base.Loop;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Resolves the host names of endpoints, and returns their addresses in the order in which to try
 * them. Owned by the loop. Look-ups run on other threads: a name service that does not answer must
 * stop neither the loop nor the look-up of other names.
 *
 * <p>Java caches the addresses of a name for 30 s, during which a node whose address has changed
 * cannot be reached. That setting is JVM-wide, so a library must not change it. But the cache is
 * case-sensitive and DNS is not, so each look-up bypasses the cache by varying the case of the
 * name.
 *
 * <p>A name keeps its last addresses while look-ups fail or are slow. That is safe even if an
 * address has been reassigned, because the cluster of each connection is checked.
 *
 * <p>Netty's own resolver is not used, because it would add a dependency to every application.
 */
final class EndpointResolver {
    /**
     * The limit on remembered host names, which exceeds the number of nodes that a client knows at
     * a time.
     */
    private static final int MAX_NAMES = 64;

    /**
     * The number of case variants, which must be large enough that no variant is reused while it is
     * still in Java's cache.
     */
    private static final int CASE_VARIANTS = 64;

    /** How long to wait for the name service before using its previous answer. */
    private static final long SLOW_LOOKUP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** An address that was tried this recently is ordered after the name's other addresses. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Loop loop;
    private final Executor threads;
    private final NameService service;
    private final Map<String, Name> names = new HashMap<>();
    private final Map<InetAddress, Long> lastAttemptNanos = new HashMap<>();

    /** The name service. May block. */
    interface NameService {
        InetAddress[] addressesOf(String name) throws UnknownHostException;
    }

    EndpointResolver(Loop loop, Executor threads, NameService service) {
        this.loop = loop;
        this.threads = threads;
        this.service = service;
    }

    /**
     * Resolves a name.
     *
     * @param callback receives the addresses, later and on the loop; none if the name never had any
     */
    void resolve(String host, Consumer<List<InetAddress>> callback) {
        if (names.size() == MAX_NAMES && !names.containsKey(host)) {
            names.clear();
        }
        names.computeIfAbsent(host, Name::new).resolve(callback);
    }

    /** Records a connection attempt, so that the other addresses are tried first if it fails. */
    void recordAttempt(InetAddress address) {
        lastAttemptNanos.put(address, loop.nanoTime());
    }

    private List<InetAddress> leastRecentlyTriedFirst(List<InetAddress> addresses) {
        long now = loop.nanoTime();
        lastAttemptNanos.values().removeIf(triedAt -> now - triedAt > RECENT_NANOS);
        return addresses.stream()
                .sorted(Comparator.comparingLong(each -> -nanosSinceLastAttempt(each, now)))
                .toList();
    }

    private long nanosSinceLastAttempt(InetAddress address, long now) {
        Long triedAt = lastAttemptNanos.get(address);
        return triedAt == null ? Long.MAX_VALUE : now - triedAt;
    }

    /**
     * Returns the name with a different pattern of upper and lower case for each number; unchanged
     * for 0.
     */
    static String caseVariant(String name, int number) {
        StringBuilder spelling = new StringBuilder(name);
        int bits = number;
        for (int index = 0; index < name.length() && bits != 0; index++) {
            char letter = name.charAt(index);
            if ((letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z')) {
                spelling.setCharAt(index, (bits & 1) == 0 ? letter : (char) (letter ^ 0x20));
                bits >>= 1;
            }
        }
        return spelling.toString();
    }

    private List<InetAddress> lookUp(String name, String spelling) {
        try {
            List<InetAddress> addresses = new ArrayList<>();
            for (InetAddress address : service.addressesOf(spelling)) {
                addresses.add(InetAddress.getByAddress(name, address.getAddress()));
            }
            return addresses;
        } catch (UnknownHostException unknown) {
            // Some name services do distinguish case, for example a hosts file.
            return spelling.equals(name) ? List.of() : lookUp(name, name);
        }
    }

    /** The look-up state of one host name: its last known addresses and its waiting callers. */
    private final class Name {
        private final String name;

        /**
         * The callers that wait for the look-up in progress. Each name has at most one look-up at a
         * time.
         */
        private final List<Consumer<List<InetAddress>>> waiters = new ArrayList<>();

        private List<InetAddress> cachedAddresses = List.of();
        private int nextVariant;
        private boolean isLookingUp;

        Name(String name) {
            this.name = name;
        }

        void resolve(Consumer<List<InetAddress>> callback) {
            waiters.add(callback);
            if (!isLookingUp) {
                startLookUp();
            }
            if (!cachedAddresses.isEmpty()) {
                Loop.Timer unused = loop.schedule(() -> useCached(callback), SLOW_LOOKUP_NANOS);
            }
        }

        private void startLookUp() {
            String spelling = caseVariant(name, nextVariant);
            nextVariant = (nextVariant + 1) % CASE_VARIANTS;
            try {
                isLookingUp =
                        ClientThreads.tryExecute(
                                threads,
                                () -> {
                                    List<InetAddress> addresses = lookUp(name, spelling);
                                    runOnLoop(() -> onResolved(addresses));
                                });
                if (!isLookingUp) {
                    loop.execute(this::answerWithoutLookUp);
                }
            } catch (RejectedExecutionException closed) {
                waiters.clear();
            }
        }

        private void answerWithoutLookUp() {
            if (!isLookingUp) {
                answerWaiters(cachedAddresses);
            }
        }

        private void runOnLoop(Runnable task) {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException closed) {
                // The client was closed meanwhile: nobody waits for the address.
                return;
            }
        }

        private void onResolved(List<InetAddress> addresses) {
            isLookingUp = false;
            if (!addresses.isEmpty()) {
                cachedAddresses = addresses;
            }
            answerWaiters(cachedAddresses);
        }

        private void answerWaiters(List<InetAddress> addresses) {
            List<Consumer<List<InetAddress>>> callbacks = List.copyOf(waiters);
            waiters.clear();
            callbacks.forEach(callback -> callback.accept(leastRecentlyTriedFirst(addresses)));
        }

        private void useCached(Consumer<List<InetAddress>> callback) {
            if (waiters.remove(callback)) {
                callback.accept(leastRecentlyTriedFirst(cachedAddresses));
            }
        }
    }
}
