package io.raftlock.server.operator;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.backup.Backups;
import io.raftlock.server.config.AdminSecret;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.MemberRules;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.net.Administration;
import io.raftlock.server.net.NodeFacts;
import io.raftlock.server.raft.group.RaftGroup;
import io.raftlock.server.raft.membership.MemberViews;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Handles membership changes, leadership transfers, backups and queries about the cluster. For use
 * by any thread.
 */
public final class Administrator implements Administration {
    private final Optional<AdminSecret> secret;
    private final RaftGroup group;
    private final NodeFacts facts;
    private final Backups backups;

    public Administrator(NodeConfig config, RaftGroup group, NodeFacts facts, Backups backups) {
        this.secret = config.adminSecret();
        this.group = group;
        this.facts = facts;
        this.backups = backups;
    }

    @Override
    public void handle(Request request, Consumer<Response> callback) {
        switch (request) {
            case Request.DescribeMembership _ -> {
                Membership members = group.membership();
                callback.accept(
                        new Response.Membership(members.version(), MemberViews.describe(members)));
            }
            case Request.DescribeCluster _ -> callback.accept(group.view());
            case Request.DescribeProgress _ -> callback.accept(group.progress());
            case Request.ChangeMembership change -> changeMembership(change.change(), callback);
            case Request.ReadBackup read -> backups.read(read, withLeaderAddress(callback));
            case Request.TransferLeadership transfer ->
                    transferLeadership(transfer.memberId(), withLeaderAddress(callback));
            default ->
                    callback.accept(
                            new Response.Refused(
                                    ErrorCode.MALFORMED, "not an administrative request"));
        }
    }

    private void transferLeadership(String memberId, Consumer<Response> callback) {
        if (!group.isLeading()) {
            callback.accept(new Response.NotLeader(""));
            return;
        }
        Optional<String> mismatch =
                group.view().members().stream()
                        .filter(member -> member.member().addresses().id().equals(memberId))
                        .filter(ClusterHealth::hasAddressMismatch)
                        .map(ClusterHealth::addressMismatch)
                        .findFirst();
        if (mismatch.isPresent()) {
            callback.accept(new Response.Refused(ErrorCode.CHANGE_REFUSED, mismatch.get()));
            return;
        }
        group.transferLeadership(
                memberId,
                failure ->
                        callback.accept(
                                failure.isEmpty()
                                        ? new Response.Done()
                                        : new Response.Refused(
                                                ErrorCode.CHANGE_REFUSED, failure.get())));
    }

    private void changeMembership(MembershipChange change, Consumer<Response> callback) {
        try {
            group.changeMembership(canonicalize(change), withLeaderAddress(callback));
        } catch (ConfigException | IllegalArgumentException invalid) {
            callback.accept(
                    new Response.Refused(
                            ErrorCode.CHANGE_REFUSED, String.valueOf(invalid.getMessage())));
        }
    }

    /** Wraps the callback so that a redirect includes the leader's address. */
    private Consumer<Response> withLeaderAddress(Consumer<Response> callback) {
        return response ->
                callback.accept(
                        response instanceof Response.NotLeader
                                ? new Response.NotLeader(
                                        facts.addressOfOther(group.leadership().leaderId()))
                                : response);
    }

    /** Validates the addresses in the change, and converts them to canonical form. */
    private static MembershipChange canonicalize(MembershipChange change) {
        return switch (change) {
            case MembershipChange.Add add -> new MembershipChange.Add(canonicalize(add.member()));
            case MembershipChange.Replace replace ->
                    new MembershipChange.Replace(replace.id(), canonicalize(replace.by()));
            case MembershipChange.Update update ->
                    new MembershipChange.Update(canonicalize(update.member()));
            case MembershipChange.Remove _ -> change;
        };
    }

    private static MemberAddresses canonicalize(MemberAddresses member) {
        return MemberRules.parse(member.id(), member.raft(), member.client()).addresses();
    }

    /** Returns a refusal if the admin secret is not accepted, or null if it is. */
    @Override
    public Response.@Nullable Refused objectionTo(String adminSecret) {
        if (secret.isEmpty()) {
            return new Response.Refused(
                    ErrorCode.DENIED,
                    "the nodes have no \"admin-secret\": set the same secret in the configuration"
                            + " of each node, and restart them one at a time");
        }
        return secret.get().matches(adminSecret)
                ? null
                : new Response.Refused(
                        ErrorCode.DENIED,
                        "the secret does not match the leader's \"admin-secret\": pass the one that the leader was started with");
    }
}
