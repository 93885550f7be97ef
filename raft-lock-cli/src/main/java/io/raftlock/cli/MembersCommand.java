package io.raftlock.cli;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.MemberRules;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Objects;

/** Shows and changes the members of a cluster, with a method for each subcommand. */
@Command(
        name = "members",
        description = "Shows and changes the members of a cluster.",
        mixinStandardHelpOptions = true,
        footer = {"  raft-lock members list", "  raft-lock members replace n2"})
final class MembersCommand {
    private static final String ID_DESCRIPTION = "Id of the member.";

    /** Options for the addresses of a new member. */
    static final class Addresses {
        @Option(
                names = "--raft",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Address at which the other members reach the new one.")
        private @Nullable HostPort raft;

        @Option(
                names = "--client",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Address at which clients reach the new member.")
        private @Nullable HostPort client;

        private MemberAddresses withId(String id) {
            return validateMember(id, Objects.requireNonNull(raft), Objects.requireNonNull(client));
        }
    }

    /** Options for the node that replaces a member. */
    static final class Successor {
        @Option(
                names = "--by",
                required = true,
                paramLabel = "NEWID",
                description =
                        "Id of the node that replaces the member. Without this option, the same"
                                + " member rejoins with an empty disk.")
        private String id = "";

        @ArgGroup(exclusive = false, multiplicity = "1")
        private @Nullable Addresses addresses;

        private MemberAddresses member() {
            return Objects.requireNonNull(addresses).withId(id);
        }
    }

    @Command(
            name = "list",
            description = "Lists the members. Exits with 1 if no node reports them.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock members list --json")
    void list(@Mixin ConnectionOptions targets, @Mixin Output output) throws InterruptedException {

        try (StatusProbe probe = new StatusProbe(targets.anonymousCalls())) {
            MemberSearch.Result searchResult = new MemberSearch(probe).find(targets.resolve());
            MemberList list = new MemberList(searchResult.members());
            output.print(list.json(), list.table());
            if (searchResult.report().leader().isEmpty()) {
                output.warn(
                        "no leader responded, so this list may be out of date: see raft-lock status");
            }
        }
    }

    @Command(
            name = "add",
            description =
                    "Adds a node, which must be running with an empty data directory. It catches"
                            + " up first and then becomes a voter.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock members add n4 --raft host4:7101 --client host4:7401")
    int add(
            @Mixin ChangeOptions options,
            @Parameters(paramLabel = "ID", description = "Id of the new node.") String id,
            @ArgGroup(exclusive = false, multiplicity = "1") Addresses addresses)
            throws InterruptedException {
        return options.run(members -> new MembershipChange.Add(addresses.withId(id)));
    }

    @Command(
            name = "remove",
            description = "Removes a member, or cancels its addition. The removed node exits.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock members remove n1")
    int remove(
            @Mixin ChangeOptions options,
            @Parameters(paramLabel = "ID", description = ID_DESCRIPTION) String id)
            throws InterruptedException {
        return options.run(members -> new MembershipChange.Remove(id));
    }

    @Command(
            name = "replace",
            description =
                    "Replaces a member that has lost its disk, either with the same node on an"
                            + " empty disk or with another node, which must be running.",
            mixinStandardHelpOptions = true,
            footer = {
                "  raft-lock members replace n2",
                "  raft-lock members replace n2 --by n4 --raft host4:7101 --client host4:7401"
            })
    int replace(
            @Mixin ChangeOptions options,
            @Parameters(paramLabel = "ID", description = ID_DESCRIPTION) String id,
            @ArgGroup(exclusive = false) @Nullable Successor successor)
            throws InterruptedException {
        return options.run(
                members ->
                        new MembershipChange.Replace(
                                id, successor == null ? members.require(id) : successor.member()));
    }

    @Command(
            name = "update",
            description = "Changes a member's addresses. The member keeps its data.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock members update n2 --client host5:7401")
    int update(
            @Mixin ChangeOptions options,
            @Parameters(paramLabel = "ID", description = ID_DESCRIPTION) String id,
            @ArgGroup(exclusive = false, multiplicity = "1") NewAddresses addresses)
            throws InterruptedException {
        return options.run(
                members -> new MembershipChange.Update(addresses.applyTo(members.require(id))));
    }

    /**
     * Validates a member's id and addresses.
     *
     * @throws ConfigException if the id is invalid, or an address is not one that others can
     *     connect to
     */
    private static MemberAddresses validateMember(String id, HostPort raft, HostPort client) {
        return MemberRules.parse(id, raft.toString(), client.toString()).addresses();
    }

    /** Options that change one or both of a member's addresses. */
    static final class NewAddresses {
        @Option(
                names = "--raft",
                paramLabel = "HOST:PORT",
                description = "New address at which the other members reach it.")
        private @Nullable HostPort raft;

        @Option(
                names = "--client",
                paramLabel = "HOST:PORT",
                description = "New address at which clients reach it.")
        private @Nullable HostPort client;

        private MemberAddresses applyTo(MemberAddresses oldAddresses) {
            return validateMember(
                    oldAddresses.id(),
                    raft == null ? HostPort.parse(oldAddresses.raft()) : raft,
                    client == null ? HostPort.parse(oldAddresses.client()) : client);
        }
    }
}
