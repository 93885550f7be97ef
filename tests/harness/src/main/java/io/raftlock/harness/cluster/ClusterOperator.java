package io.raftlock.harness.cluster;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.tls.TlsClient;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Changes the members of a cluster, as an operator does, and learns the addresses of new members.
 * Not for use by several threads at once.
 */
public final class ClusterOperator {
    /** Also covers the time in which the leader looks for the new member. */
    private static final Duration ANSWER_BOUND = Duration.ofSeconds(10);

    private static final Duration CONNECT_BOUND = Duration.ofSeconds(1);
    private static final long POLL_NANOS = 50_000_000;
    private static final long ASK_AGAIN_NANOS = 500_000_000;

    private final String secret;
    private final @Nullable TlsClient tls;
    private final Set<String> endpoints;

    /**
     * @param endpoints client addresses of at least one member, as host:port
     * @param secret the nodes' {@code admin-secret}
     */
    public ClusterOperator(List<String> endpoints, String secret) {
        this(endpoints, secret, null);
    }

    /**
     * @param tls null for nodes without it
     */
    public ClusterOperator(List<String> endpoints, String secret, @Nullable TlsClient tls) {
        this.tls = tls;
        this.endpoints = new LinkedHashSet<>(endpoints);
        this.secret = secret;
    }

    /** Returns the newest membership that any node knows, or empty if no node answers. */
    public Optional<Response.Membership> membership() {
        List<CompletableFuture<Response.Membership>> asked =
                endpoints.stream().map(this::describe).toList();
        Optional<Response.Membership> newest =
                asked.stream()
                        .map(each -> each.exceptionally(failure -> null).join())
                        .filter(Objects::nonNull)
                        .max(Comparator.comparingLong(Response.Membership::version));
        newest.ifPresent(
                found -> found.members().forEach(each -> endpoints.add(each.addresses().client())));
        return newest;
    }

    private CompletableFuture<Response.Membership> describe(String endpoint) {
        return ask(connect(endpoint), CONNECT_BOUND, new Request.DescribeMembership())
                .thenApply(answer -> NodeConnection.as(Response.Membership.class, answer));
    }

    /**
     * Changes the membership, and waits until the change is complete. Asks again after a refusal
     * and after a request without an answer.
     *
     * @param answers receives each answer to the request: accepted, refused, or unknown
     * @throws IllegalStateException if the change is not complete within the bound
     */
    public void change(MembershipChange change, Duration bound, Consumer<Response> answers) {
        long end = System.nanoTime() + bound.toNanos();
        boolean isAsked = false;
        long complete = 0;
        long nextNanos = System.nanoTime();
        Response last = new Response.Unknown("no node knows the members");
        while (System.nanoTime() - end < 0) {
            Response.Membership now =
                    membership().orElseGet(() -> new Response.Membership(0, List.of()));
            boolean isAccepted = last instanceof Response.ChangeAccepted;
            if (isAsked && now.version() >= complete && isComplete(change, now.members())) {
                return;
            }
            if (now.version() != 0 && !isAccepted && System.nanoTime() - nextNanos >= 0) {
                Attempt attempt = tryLeader(new Request.ChangeMembership(secret, change));
                last = attempt.answer();
                // Only a request that may have had an effect explains a higher version: the first
                // one seen may come from a node that was still loading its state.
                if (!isAsked && attempt.mayHaveEffect()) {
                    // Counts if the change is made and its answer is lost.
                    complete = now.version() + 1;
                    isAsked = true;
                }
                answers.accept(last);
                if (last instanceof Response.ChangeAccepted accepted) {
                    complete = accepted.version();
                }
                nextNanos = System.nanoTime() + ASK_AGAIN_NANOS;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IllegalStateException(
                "not complete within %d s: %s; the last answer was %s"
                        .formatted(bound.toSeconds(), change, last));
    }

    /** Whether all members vote, and are those that the change leads to. */
    private static boolean isComplete(MembershipChange change, List<Response.Member> members) {
        if (members.stream().anyMatch(each -> each.state() != MemberState.VOTER)) {
            return false;
        }
        List<MemberAddresses> all = members.stream().map(Response.Member::addresses).toList();
        return switch (change) {
            case MembershipChange.Add add -> all.contains(add.member());
            case MembershipChange.Remove remove -> !hasId(remove.id(), all);
            case MembershipChange.Replace(String id, MemberAddresses by) ->
                    all.contains(by) && (id.equals(by.id()) || !hasId(id, all));
            case MembershipChange.Update update -> all.contains(update.member());
        };
    }

    private static boolean hasId(String id, List<MemberAddresses> members) {
        return members.stream().anyMatch(member -> member.id().equals(id));
    }

    /** Sends a request to the leader, and returns its answer, which may be that it is unknown. */
    public Response askLeader(Request request) {
        return tryLeader(request).answer();
    }

    private record Attempt(Response answer, boolean mayHaveEffect) {}

    private Attempt tryLeader(Request request) {
        boolean isUnanswered = false;
        Deque<String> left = new ArrayDeque<>(endpoints);
        Set<String> asked = new LinkedHashSet<>();
        Response last = new Response.Unknown("no node leads");
        while (!left.isEmpty()) {
            String endpoint = left.remove();
            if (!asked.add(endpoint)) {
                continue;
            }
            CompletableFuture<NodeConnection> connected = connect(endpoint);
            Response answer =
                    ask(connected, ANSWER_BOUND, request)
                            .exceptionally(failure -> new Response.Unknown(failure.toString()))
                            .join();
            if (answer instanceof Response.NotLeader other) {
                if (!other.leaderAddress().isEmpty()) {
                    left.addFirst(other.leaderAddress());
                }
            } else if (answer instanceof Response.Unknown) {
                last = answer;
                isUnanswered |= !connected.isCompletedExceptionally();
            } else {
                return new Attempt(answer, isUnanswered || !(answer instanceof Response.Refused));
            }
        }
        return new Attempt(last, isUnanswered);
    }

    private CompletableFuture<NodeConnection> connect(String endpoint) {
        return NodeConnection.connect(endpoint, CONNECT_BOUND, NodeConnection.HELLO, tls);
    }

    private static CompletableFuture<Response> ask(
            CompletableFuture<NodeConnection> connected, Duration bound, Request request) {
        return connected
                .thenCompose(connection -> connection.ask(request))
                .orTimeout(bound.toMillis(), TimeUnit.MILLISECONDS)
                // Also closes a connection that a paused node accepts later.
                .whenComplete((answer, failure) -> connected.thenAccept(NodeConnection::close));
    }
}
