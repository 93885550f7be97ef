package io.raftlock.cli;

import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.QuotaUsage;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.PrintableText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Shows and changes the quotas of a cluster, with a method for each subcommand. */
@Command(
        name = "quotas",
        description = {
            "Shows and changes the quotas of clients and lock prefixes.",
            "Requests that would exceed a quota are refused; what is already in use is not"
                    + " affected."
        },
        mixinStandardHelpOptions = true,
        footer = {"  raft-lock quotas set locks 1000 --client billing", "  raft-lock quotas list"})
final class QuotasCommand {
    /** The arguments that name one quota. */
    static final class QuotaSelector {
        @Parameters(
                index = "0",
                paramLabel = "RESOURCE",
                converter = ResourceConverter.class,
                completionCandidates = ResourceConverter.class,
                description =
                        "One of ${COMPLETION-CANDIDATES}. Connections, sessions and requests apply only to clients.")
        private Quota.Resource resource;

        @Option(
                names = "--client",
                paramLabel = "NAME",
                description = "For this user, or for clients with this name that have no user.")
        private @Nullable String client;

        @Option(
                names = "--each-client",
                description = "For each client that has no such quota of its own.")
        private boolean isPerClient;

        @Option(
                names = "--prefix",
                paramLabel = "PREFIX",
                description =
                        "For all locks whose names start with this prefix, counted together; ''"
                                + " for all locks.")
        private @Nullable String prefix;

        private Quota withLimit(int limit) {
            // Reject an empty name, such as an unset shell variable: it would mean every client.
            if (Collections.frequency(List.of(client != null, isPerClient, prefix != null), true)
                            != 1
                    || "".equals(client)) {
                throw new CommandException(
                        "specify what the quota applies to, with one of --client NAME, --each-client and --prefix PREFIX");
            }
            String name = prefix == null ? Objects.requireNonNullElse(client, "") : prefix;
            if (name.getBytes(StandardCharsets.UTF_8).length > ProtocolLimits.MAX_NAME_BYTES) {
                throw new CommandException(
                        "the name is too long, expected at most %d bytes"
                                .formatted(ProtocolLimits.MAX_NAME_BYTES));
            }
            return new Quota(
                    prefix == null ? Quota.Scope.CLIENT : Quota.Scope.PREFIX,
                    name,
                    resource,
                    limit);
        }
    }

    /** Parses resource names. */
    static final class ResourceConverter extends WordConverter<Quota.Resource> {
        ResourceConverter() {
            super(Quota.Resource.values(), LockText::word);
        }
    }

    @Command(
            name = "list",
            description = "Lists the quotas, and how much of each is in use.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock quotas list --json")
    void list(@Mixin ConnectionOptions cluster, @Mixin Output output) throws InterruptedException {
        String secret = cluster.adminSecret();
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            QuotaList quotas = read(leader, secret);
            output.print(quotas.json(), quotas.table());
        }
    }

    @Command(
            name = "set",
            description = "Sets a quota, which applies from the next request on.",
            mixinStandardHelpOptions = true,
            footer = {
                "  raft-lock quotas set sessions 50 --each-client",
                "  raft-lock quotas set waiters 200 --prefix orders/"
            })
    void set(
            @Mixin ConnectionOptions cluster,
            @Mixin Output output,
            @Mixin QuotaSelector selector,
            @Parameters(
                            index = "1",
                            paramLabel = "LIMIT",
                            description = "How many are allowed at one time; 0 for none.")
                    int limit)
            throws InterruptedException {
        if (limit < 0 || limit == Quota.UNLIMITED) {
            throw new CommandException(
                    "found a limit of %d, expected 0 to %d: for no limit, use \"raft-lock quotas remove\""
                            .formatted(limit, Quota.UNLIMITED - 1));
        }
        Quota quota = selector.withLimit(limit);
        String secret = cluster.adminSecret();
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            leader.ask(new Request.SetQuota(secret, quota), Response.Done.class);
            if (selector.client != null) {
                warnIfUnknownUser(selector.client, UserList.read(leader, secret).users(), output);
            }
            QuotaList updatedQuotas = read(leader, secret).matching(quota);
            output.print(updatedQuotas.json(), updatedQuotas.table());
        }
    }

    @Command(
            name = "remove",
            description = "Removes a quota, if there is one.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock quotas remove locks --client billing")
    void remove(
            @Mixin ConnectionOptions cluster, @Mixin Output output, @Mixin QuotaSelector selector)
            throws InterruptedException {
        Quota unlimitedQuota = selector.withLimit(Quota.UNLIMITED);
        String secret = cluster.adminSecret();
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            boolean wasSet = !read(leader, secret).matching(unlimitedQuota).quotas().isEmpty();
            leader.ask(new Request.SetQuota(secret, unlimitedQuota), Response.Done.class);
            output.print(
                    JsonText.object().put("removed", wasSet),
                    "%s quota of %s for %s"
                            .formatted(
                                    wasSet ? "removed the" : "there is no",
                                    LockText.word(unlimitedQuota.resource()),
                                    QuotaList.subject(unlimitedQuota)));
        }
    }

    /**
     * Warns if no user has this name. In a cluster without users, clients choose their own names,
     * so there is nothing to check.
     */
    private static void warnIfUnknownUser(String name, List<Response.User> users, Output output) {
        if (!users.isEmpty() && users.stream().noneMatch(user -> user.name().equals(name))) {
            output.warn(
                    ("there is no user %s, so this quota applies only to clients with that name"
                                    + " and no credentials: check the name with \"raft-lock users list\"")
                            .formatted(PrintableText.quoted(name)));
        }
    }

    private static QuotaList read(LeaderCalls leader, String secret) throws InterruptedException {
        List<QuotaUsage> quotas = new ArrayList<>();
        List<QuotaUsage> page;
        do {
            page =
                    leader.ask(new Request.ListQuotas(secret, quotas.size()), Response.Quotas.class)
                            .quotas();
            quotas.addAll(page);
        } while (!page.isEmpty());
        return new QuotaList(quotas);
    }
}
