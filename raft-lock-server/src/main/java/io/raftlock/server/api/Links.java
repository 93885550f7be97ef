package io.raftlock.server.api;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.wire.FileDescriptors;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The open connections ({@link Link}s) to the leader. This is only a cache: any link can be closed
 * at any time. Owned by the API's thread.
 */
final class Links {
    private static final long LEADER_CHECK_MILLIS = 25;

    /** Requests share a link only if they have the same credentials and session secret. */
    private record Key(HttpCaller caller, @Nullable SessionSecret session) {}

    private final GatewayNode node;
    private final GatewayPlatform platform;
    private final int maxLinks;

    /** The open links, least recently used first. */
    private final Map<Key, Link> links = new LinkedHashMap<>(16, 0.75f, true);

    private String leaderId = "";
    private boolean isLeaderCheckScheduled;

    Links(GatewayNode node, GatewayPlatform platform, int maxLinks) {
        this.node = node;
        this.platform = platform;
        this.maxLinks = maxLinks;
    }

    /**
     * Returns a link to the leader, which may still be connecting.
     *
     * @param isWaiting whether a session is waiting for a lock; its links are evicted last
     * @throws ApiError if no link can be opened now
     */
    Link get(
            HttpCaller caller,
            @Nullable SessionSecret session,
            Predicate<SessionSecret> isWaiting) {
        Leadership leadership = refreshLeadership();
        scheduleLeaderCheck();
        Key key = new Key(caller, session);
        Link cachedLink = links.get(key);
        if (cachedLink != null) {
            return cachedLink;
        }
        if (links.size() >= maxLinks
                || (!leadership.leading() && !FileDescriptors.Use.CLIENT.tryTake())) {
            // Evict an idle link, preferably one whose session is not waiting for a lock.
            oldestIdle(isWaiting.negate())
                    .or(() -> oldestIdle(any -> true))
                    .orElseThrow(
                            () ->
                                    new ApiError(
                                            ErrorCode.BUSY,
                                            "this node is serving too many HTTP requests: try again, or use another node"))
                    .close();
        }
        if (!caller.certificateName().isEmpty() && !leadership.leading()) {
            throw certificateNotForwardableError();
        }
        Link link = platform.toLeader(leadership, caller);
        if (link == null) {
            throw noLeaderError();
        }
        links.put(key, link);
        link.onClose(() -> links.remove(key, link));
        return link;
    }

    /**
     * Returns the current leadership. If the leader has changed, closes all links, so that their
     * requests are retried.
     */
    private Leadership refreshLeadership() {
        Leadership leadership = node.leadership();
        if (!leadership.leaderId().equals(leaderId)) {
            leaderId = leadership.leaderId();
            List.copyOf(links.values()).forEach(Link::close);
        }
        return leadership;
    }

    /**
     * Schedules a check for a leader change, which repeats while responses are pending. Polling is
     * needed because links to an unresponsive leader stay open.
     */
    private void scheduleLeaderCheck() {
        if (!isLeaderCheckScheduled && !platform.isStopping()) {
            isLeaderCheckScheduled = true;
            platform.schedule(this::checkLeader, LEADER_CHECK_MILLIS);
        }
    }

    private void checkLeader() {
        isLeaderCheckScheduled = false;
        Leadership unused = refreshLeadership();
        if (!links.values().stream().allMatch(Link::isIdle)) {
            scheduleLeaderCheck();
        }
    }

    private Optional<Link> oldestIdle(Predicate<SessionSecret> sessionFilter) {
        return links.entrySet().stream()
                .filter(
                        each ->
                                each.getKey().session() == null
                                        || sessionFilter.test(each.getKey().session()))
                .map(Map.Entry::getValue)
                .filter(Link::isIdle)
                .findFirst();
    }

    /**
     * Returns how many sessions may wait for locks at once. A quarter of the links is kept for
     * other requests, so that holders can still release their locks.
     */
    int maxWaitingSessions() {
        return maxLinks - maxLinks / 4;
    }

    private ApiError certificateNotForwardableError() {
        return node.addressOfOther(leaderId).isEmpty()
                ? noLeaderError()
                : new ApiError(
                        ApiError.Code.NOT_LEADER,
                        "a client certificate cannot be forwarded: send the request to the leader %s, or use a user name and secret"
                                .formatted(leaderId));
    }

    /** Returns the error for a link on which the leader has not answered. */
    ApiError leaderUnreachableError() {
        String address = node.addressOfOther(leaderId);
        return address.isEmpty()
                ? noLeaderError()
                : new ApiError(
                        ApiError.Code.NO_LEADER,
                        ("this node cannot reach the leader %s at its client address %s: try"
                                        + " again, and check that the nodes can connect to each other's"
                                        + " client addresses")
                                .formatted(leaderId, address));
    }

    static ApiError noLeaderError() {
        return new ApiError(
                ApiError.Code.NO_LEADER,
                "this node cannot reach a leader: try again, or use another node");
    }
}
