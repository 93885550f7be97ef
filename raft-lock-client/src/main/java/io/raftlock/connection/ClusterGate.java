package io.raftlock.connection;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.Response.ClusterIdentity;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides for each connection whether its node belongs to the client's cluster. It surveys the
 * other addresses before it chooses the first cluster, and before it follows one that has replaced
 * it. Confined to the client's thread.
 */
public final class ClusterGate {
    /**
     * Limits the probes, which could also keep a round-robin load balancer returning to the same
     * foreign node.
     */
    private static final long PAUSE_AFTER_SURVEY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ClusterPin pin;
    private final Network network;
    private final Client client;
    private final List<Runnable> awaitingSurvey = new ArrayList<>();
    private @Nullable ClusterSurvey runningSurvey;
    private @Nullable Runnable cancelPause;

    /** Why the last survey chose no cluster. */
    private String disagreement = "";

    /** The client's addresses and connections. */
    public interface Network extends ActiveTimeout.Timers {
        /** Returns the configured addresses, and those that the cluster has reported. */
        List<HostPort> knownAddresses();

        boolean isConfigured(HostPort address);

        /**
         * Identifies a node without sending it a secret. The listener is not called before this
         * method returns. Successive probes of a host name go to its different hosts.
         *
         * @return an action that releases the probe's resources
         */
        Runnable probe(HostPort address, ProbeListener listener);
    }

    /** Receives the result of a probe. */
    public interface ProbeListener {
        /** Reports how many hosts have the address's name. */
        void resolved(int hostCount);

        /** Called at most once for each probe, with null if it has failed. */
        void ended(@Nullable IdentifiedNode node);
    }

    /** What depends on the cluster. */
    public interface Client {
        /** Whether the client's own cluster is serving it, and so has not been replaced. */
        boolean isServed();

        boolean hasLiveLease();

        /**
         * Called when the client must stop relying on its locks.
         *
         * @param isFollowed whether the gate has moved to the new cluster
         */
        void clusterReplaced(boolean isFollowed);
    }

    public ClusterGate(ClusterPin pin, Network network, Client client) {
        this.pin = pin;
        this.network = network;
        this.client = client;
    }

    /**
     * Judges a node, at once or after a survey.
     *
     * @param verdict receives the reason not to use the node, or empty if it is accepted
     */
    public void judge(HostPort address, IdentifiedNode node, Consumer<Optional<String>> verdict) {
        Runnable decide = () -> verdict.accept(objection(address, node.cluster()));
        if (pin.isNamedAsPredecessorBy(node.cluster()) && !client.isServed()) {
            client.clusterReplaced(false);
        }
        if (!needsSurvey(node.cluster())) {
            decide.run();
            return;
        }
        awaitingSurvey.add(decide);
        if (runningSurvey == null) {
            runningSurvey = new ClusterSurvey(network, this::isDecided, this::conclude);
            runningSurvey.start(address, node);
        }
    }

    private boolean needsSurvey(ClusterIdentity cluster) {
        return pin.isSet()
                ? cancelPause == null && pin.mayBeReplacedBy(cluster) && !client.isServed()
                : !pin.expectsId() && !cluster.id().isEmpty() && pin.mismatch(cluster).isEmpty();
    }

    private Optional<String> objection(HostPort address, ClusterIdentity cluster) {
        Optional<String> objection = pin.check(String.valueOf(address), cluster);
        if (objection.isPresent() || cluster.id().isEmpty()) {
            return objection;
        }
        if (!pin.isSet() && !pin.expectsId()) {
            pin.warnOnce(disagreement);
            return Optional.of("is not used, because " + disagreement);
        }
        pin.set(cluster);
        return Optional.empty();
    }

    private boolean isDecided(ClusterSurvey survey) {
        return pin.isSet()
                ? survey.clusters().stream().anyMatch(pin::isSetTo)
                : candidates(survey).stream().anyMatch(survey::hasClearMajority);
    }

    private List<ClusterIdentity> candidates(ClusterSurvey survey) {
        return survey.clusters().stream()
                .filter(cluster -> pin.mismatch(cluster).isEmpty())
                .toList();
    }

    private void conclude(ClusterSurvey survey) {
        runningSurvey = null;
        if (pin.isSet()) {
            followIfReplaced(survey);
            cancelPause = network.schedule(() -> cancelPause = null, PAUSE_AFTER_SURVEY_NANOS);
        } else {
            chooseByMajority(survey);
        }
        List<Runnable> decisions = List.copyOf(awaitingSurvey);
        awaitingSurvey.clear();
        decisions.forEach(Runnable::run);
    }

    private void chooseByMajority(ClusterSurvey survey) {
        List<ClusterIdentity> candidates = candidates(survey);
        long votes = candidates.stream().mapToLong(survey::nodeCount).sum();
        if (votes > 0 && 2 * survey.nodeCount(candidates.get(0)) > votes) {
            pin.set(candidates.get(0));
            return;
        }
        disagreement =
                "the endpoints lead to %s (%s): correct them, or specify the expected cluster's id"
                        .formatted(
                                candidates.isEmpty()
                                        ? "an unexpected cluster"
                                        : "different clusters",
                                survey.clusters().stream()
                                        .map(survey::describe)
                                        .sorted()
                                        .collect(Collectors.joining("; ")));
    }

    private void followIfReplaced(ClusterSurvey survey) {
        if (client.isServed() || survey.clusters().stream().anyMatch(pin::isSetTo)) {
            return;
        }
        List<ClusterIdentity> successors =
                survey.clusters().stream().filter(pin::mayBeReplacedBy).toList();
        successors.stream()
                .filter(pin::isPredecessorOf)
                .findFirst()
                .or(
                        () ->
                                successors.stream()
                                        .filter(each -> hasTakenOver(each, survey))
                                        .findFirst())
                .ifPresent(
                        successor -> {
                            pin.follow(successor);
                            client.clusterReplaced(true);
                        });
    }

    /** A single node may be a foreign one at a reused address, so it must not end a lease. */
    private boolean hasTakenOver(ClusterIdentity cluster, ClusterSurvey survey) {
        return !pin.expectsId()
                && survey.occupiesEndpoints(cluster, pin.mostMembers())
                && (survey.nodeCount(cluster) > 1 || !client.hasLiveLease());
    }

    /** Abandons any survey, along with the verdicts that wait for it. */
    public void close() {
        if (cancelPause != null) {
            cancelPause.run();
        }
        if (runningSurvey != null) {
            runningSurvey.cancel();
        }
        awaitingSurvey.clear();
    }
}
