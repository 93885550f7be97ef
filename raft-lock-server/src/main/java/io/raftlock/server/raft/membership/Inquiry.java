package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.transport.Introducer;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Exchanges {@link Introduction}s with other nodes to learn each node's identity and its stored
 * record of the cluster's membership ({@link Enrollment}).
 */
final class Inquiry implements AutoCloseable {
    /** Enough for a round trip and an fsync at the peer, even a slow one. */
    private static final int ANSWER_TIMEOUT_MILLIS = 2_000;

    private final String clusterName;
    private final Introducer introducer;

    Inquiry(GroupSettings settings, Endpoint self) {
        clusterName = settings.cluster();
        introducer =
                new Introducer(
                        self,
                        settings.network().security(),
                        settings.network().faults(),
                        ANSWER_TIMEOUT_MILLIS);
    }

    /**
     * Asks all nodes at once, and waits for their answers.
     *
     * @param nodes their addresses, by id
     * @param introduction this node's introduction
     */
    Map<String, Answer> ask(Map<String, Endpoint> nodes, String introduction) {
        return askUntil(nodes, introduction, answer -> false);
    }

    /**
     * Like {@link #ask}, but returns the answers so far as soon as one of them satisfies {@code
     * isEnough}.
     */
    Map<String, Answer> askUntil(
            Map<String, Endpoint> nodes, String introduction, Predicate<Answer> isEnough) {
        Map<String, Answer> answers = new ConcurrentHashMap<>();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        nodes.forEach(
                (id, address) ->
                        introducer
                                .introduce(address, introduction)
                                .thenApply(answer -> parseAnswer(id, answer))
                                .exceptionally(Inquiry::noAnswer)
                                .thenAccept(
                                        answer -> {
                                            answers.put(id, answer);
                                            if (isEnough.test(answer)
                                                    || answers.size() == nodes.size()) {
                                                done.complete(true);
                                            }
                                        }));
        if (!nodes.isEmpty()) {
            done.join();
        }
        return new HashMap<>(answers);
    }

    private Answer parseAnswer(String id, String introduction) {
        return Answer.of(
                introduction.isEmpty()
                        ? Introduction.ofOldVersion(id)
                        : Introduction.parse(introduction),
                clusterName);
    }

    private static Answer noAnswer(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        String message = cause == null ? null : cause.getMessage();
        return Answer.none(message == null ? "no answer" : message);
    }

    @Override
    public void close() {
        introducer.close();
    }
}
