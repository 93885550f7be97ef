package io.raftlock.server.raft.membership;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.membership.Bootstrap.Answer;
import io.raftlock.server.raft.transport.Introducer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Exchanges {@link Introduction}s with other nodes to learn each node's identity and its stored
 * record of the cluster's membership ({@link Enrollment}).
 */
final class Inquiry implements AutoCloseable {
    /** Enough for a round trip and an fsync at the peer, even a slow one. */
    private static final int ANSWER_TIMEOUT_MILLIS = 2_000;

    /** Short, because every start beside a silent node waits this long. */
    private static final int VERSION_TIMEOUT_MILLIS = 500;

    private final String clusterName;
    private final Introducer introducer;

    Inquiry(GroupSettings settings, Member self) {
        clusterName = settings.cluster();
        introducer =
                new Introducer(
                        self.peer().getEndpoint(),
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
                                .thenApply(text -> Answer.of(Introduction.parse(text), clusterName))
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

    /** Returns the ids of the nodes that answer as members older than 0.5.0, in order. */
    List<String> outdated(Map<String, Endpoint> nodes, String introduction) {
        Map<String, CompletableFuture<Boolean>> verdicts = new TreeMap<>();
        nodes.forEach(
                (id, address) ->
                        verdicts.put(
                                id,
                                introducer
                                        .isOutdated(address, introduction)
                                        .completeOnTimeout(
                                                false,
                                                VERSION_TIMEOUT_MILLIS,
                                                TimeUnit.MILLISECONDS)));
        verdicts.values().removeIf(verdict -> !verdict.join());
        return List.copyOf(verdicts.keySet());
    }

    /** Returns the newest log format that the node reads, or 0 if it does not say. */
    int newestFormat(Endpoint node, String introduction) {
        return introducer.newestFormat(node, introduction).join();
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
