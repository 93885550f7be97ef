package io.raftlock.server.net;

import io.raftlock.protocol.QuotaUsage;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Builds the pages of users and quotas for administrators. For use by any thread. */
final class AdministrativePages {

    /** The maximum number of users in a response, which must fit in one frame. */
    private static final int MAX_USERS_PER_PAGE = 500;

    private static final int MAX_USER_PAGE_BYTES = 60_000;

    /** The size counted for each user and each right, in addition to its name or prefix. */
    private static final int ITEM_OVERHEAD_BYTES = 5;

    /**
     * The maximum number of quotas in a response. This many fit in one frame even with the longest
     * names.
     */
    private static final int MAX_QUOTAS_PER_PAGE = 50;

    private final ReplicatedLog log;
    private final ClientQuotas quotas;

    AdministrativePages(ReplicatedLog log, ClientQuotas quotas) {
        this.log = log;
        this.quotas = quotas;
    }

    Response quotas(int skip) {
        List<QuotaUsage> replicatedUsage =
                log.read(
                        state ->
                                state.quotas().table().all().stream()
                                        .skip(Math.max(0, skip))
                                        .limit(MAX_QUOTAS_PER_PAGE)
                                        .map(
                                                quota ->
                                                        new QuotaUsage(
                                                                quota, state.quotas().used(quota)))
                                        .toList());
        // Add the usage that only the leader counts: connections and in-flight requests.
        return new Response.Quotas(
                replicatedUsage.stream()
                        .map(
                                each ->
                                        new QuotaUsage(
                                                each.quota(),
                                                each.used() + quotas.used(each.quota())))
                        .toList());
    }

    /** Returns the users whose names follow {@code cursor}, as many as fit in one response. */
    Response users(String cursor) {
        Set<String> secretOnly = new HashSet<>();
        List<Response.User> users = new ArrayList<>();
        int bytes = 0;
        for (User user : log.read(state -> state.access().after(cursor, MAX_USERS_PER_PAGE))) {
            bytes += size(user);
            if (bytes > MAX_USER_PAGE_BYTES) {
                break;
            }
            users.add(Answers.user(user));
            if (user.requiresSecret()) {
                secretOnly.add(user.name());
            }
        }
        Response.Users page = new Response.Users(users);
        return secretOnly.isEmpty() ? page : new Response.MarkedUsers(page, secretOnly);
    }

    private static int size(User user) {
        int size = ITEM_OVERHEAD_BYTES + user.name().getBytes(StandardCharsets.UTF_8).length;
        for (Right right : user.rights()) {
            size += ITEM_OVERHEAD_BYTES + right.prefix().getBytes(StandardCharsets.UTF_8).length;
        }
        return size;
    }
}
