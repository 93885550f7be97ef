package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.config.PrintableText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** Shows and changes the users of a cluster and their rights, with a method for each subcommand. */
@Command(
        name = "users",
        description = {
            "Shows and changes who may use the cluster.",
            "A cluster without users is open to everyone."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "  raft-lock users add ops --admin > ops.secret",
            "  raft-lock users add billing > billing.secret",
            "  raft-lock users grant billing acquire orders/"
        })
final class UsersCommand {
    private static final int SECRET_BYTES = 32;
    private static final String ANYONE = "anyone";
    private static final String NAME_DESCRIPTION =
            "Name of the user; \"anyone\" stands for clients without credentials.";
    private static final String RIGHT_DESCRIPTION =
            "One of ${COMPLETION-CANDIDATES}. acquire, free and administer include inspect, and"
                    + " administer includes all.";
    private static final String PREFIX_DESCRIPTION =
            "Applies to locks whose names start with this prefix. Default: all locks.";

    /** The rights, as spelled on the command line. */
    enum RightName {
        inspect(Right.Action.INSPECT),
        acquire(Right.Action.ACQUIRE),
        free(Right.Action.FREE),
        administer(Right.Action.ADMINISTER);

        private final Right.Action action;

        RightName(Right.Action action) {
            this.action = action;
        }
    }

    /** The arguments that specify a user and a right. */
    static final class RightArguments {
        @Parameters(index = "0", paramLabel = "NAME", description = NAME_DESCRIPTION)
        private String name = "";

        @Parameters(index = "1", paramLabel = "RIGHT", description = RIGHT_DESCRIPTION)
        private RightName action;

        @Parameters(
                index = "2",
                paramLabel = "PREFIX",
                arity = "0..1",
                defaultValue = "",
                description = PREFIX_DESCRIPTION)
        private String prefix = "";

        private Right right() {
            return new Right(action.action, prefix);
        }
    }

    /**
     * The options shared by all subcommands: the cluster, the credentials and the output format.
     */
    static final class CommonOptions {
        @Mixin private Output output;

        @Mixin private ConnectionOptions cluster;

        /**
         * Asks the leader to make the change, and throws a {@link CommandException} if it refuses.
         */
        private void change(UserChange change) throws InterruptedException {
            String secret = cluster.adminSecret();
            try (LeaderCalls calls = cluster.openLeaderCalls()) {
                calls.ask(new Request.ChangeUser(secret, change), Response.Done.class);
            }
        }

        /**
         * Makes a change that ends the user's sessions. It does not wait for them to end, because
         * the caller's own credentials may be the ones that it invalidates.
         */
        private void endSessions(UserChange change, @Nullable Duration grace)
                throws InterruptedException {
            Request request =
                    new Request.ChangeUser(
                            cluster.adminSecret(), change, GracePeriods.millis(grace));
            try (LeaderCalls calls = cluster.openLeaderCalls()) {
                boolean waitsForClients = GracePeriods.checkWaitsForClients(calls, grace, output);
                calls.ask(request, Response.Done.class);
                if (waitsForClients && grace == null) {
                    output.warn(
                            "any locks of the user pass on when its clients have stopped or their leases have ended: \"raft-lock sessions\" lists them as ending");
                }
            }
        }

        private List<Response.User> list() throws InterruptedException {
            return read().users();
        }

        private UserList read() throws InterruptedException {
            String secret = cluster.adminSecret();
            try (LeaderCalls calls = cluster.openLeaderCalls()) {
                return UserList.read(calls, secret);
            }
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the users and their rights. \"secret or certificate\" marks a secret from before log format 9: renew it to shut out certificates with the user's name.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock users list --user ops --secret-file ops.secret")
    void list(@Mixin CommonOptions options) throws InterruptedException {
        UserList list = options.read();
        options.output.print(list.json(), list.table());
    }

    @Command(
            name = "add",
            description =
                    "Adds a user and prints its secret, which is not shown again. The user has no"
                            + " rights until they are granted.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock users add billing > billing.secret")
    void add(
            @Mixin CommonOptions options,
            @Parameters(paramLabel = "NAME", description = NAME_DESCRIPTION) String name,
            @Option(
                            names = "--certificate",
                            description =
                                    "The user authenticates with a client certificate that has"
                                            + " this common name, and has no secret.")
                    boolean usesCertificate,
            @Option(
                            names = "--admin",
                            description =
                                    "The user may administer the cluster. Required for the first"
                                            + " user.")
                    boolean isAdministrator)
            throws InterruptedException {
        boolean isAnyone = name.equals(ANYONE);
        if (isAnyone && isAdministrator) {
            throw new CommandException(
                    "\"anyone\" stands for clients without credentials: give the administrator another name");
        }
        // The cluster makes its first user an administrator, and never becomes open again.
        boolean isFirst = !isAnyone && isOpen(options.list());
        if (isFirst && !isAdministrator) {
            throw new CommandException(
                    "the first user administers the cluster: add an administrator before %s, as in \"raft-lock users add ops --admin\""
                            .formatted(PrintableText.quoted(name)));
        }
        boolean hasSecret = !usesCertificate && !isAnyone;
        String secret = hasSecret ? newSecret() : "";
        options.change(new UserChange.Add(name, hasSecret ? Login.hash(secret) : ""));
        // The secret is shown first, so that it is not lost if the grant fails.
        show(options, "added", name, secret);
        if (isAdministrator && !isFirst) {
            options.change(new UserChange.Grant(name, Right.ADMINISTER_ALL));
        }
    }

    /** Whether a cluster with these users serves everyone. */
    private static boolean isOpen(List<Response.User> users) {
        return users.stream().allMatch(user -> user.name().equals(ANYONE));
    }

    @Command(
            name = "renew",
            description =
                    "Gives a user a new secret and prints it. The old secret and any certificate stop working, and"
                            + " the user's sessions end, as with \"remove\".",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock users renew billing > billing.secret")
    void renew(
            @Mixin CommonOptions options,
            @Parameters(paramLabel = "NAME", description = NAME_DESCRIPTION) String name,
            @Option(names = "--grace", paramLabel = "TIME", description = GracePeriods.OF_SESSIONS)
                    @Nullable Duration grace)
            throws InterruptedException {
        String secret = newSecret();
        options.endSessions(new UserChange.Renew(name, Login.hash(secret)), grace);
        show(options, "renewed the secret of", name, secret);
    }

    /**
     * Prints the result. In text mode, a new secret is all that goes to standard output, so that it
     * can be redirected to a file.
     */
    private static void show(CommonOptions options, String verb, String name, String secret) {
        String message = verb + " " + PrintableText.quoted(name);
        ObjectNode json = JsonText.object().put("user", name);
        if (secret.isEmpty()) {
            options.output.print(json, message);
        } else {
            options.output
                    .err()
                    .println(message + "; save the secret, because it is not shown again:");
            options.output.print(json.put("secret", secret), secret);
            if (options.output.isClosed()) {
                throw new CommandException(
                        ExitCode.OUTPUT_CLOSED,
                        "the new secret is in effect, but could not be written: get another one with \"raft-lock users renew %s\""
                                .formatted(name));
            }
        }
    }

    private static String newSecret() {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    @Command(
            name = "remove",
            description =
                    "Removes a user, and tells its clients to stop. Their locks pass on when they confirm that they have, or when their leases have ended. Its reservations and Redis keys stay until they expire.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock users remove billing")
    void remove(
            @Mixin CommonOptions options,
            @Parameters(paramLabel = "NAME", description = NAME_DESCRIPTION) String name,
            @Option(names = "--grace", paramLabel = "TIME", description = GracePeriods.OF_SESSIONS)
                    @Nullable Duration grace)
            throws InterruptedException {
        options.endSessions(new UserChange.Remove(name), grace);
        show(options, "removed", name, "");
    }

    @Command(
            name = "grant",
            description = "Grants a right to a user.",
            mixinStandardHelpOptions = true,
            footer = {
                "  raft-lock users grant billing acquire orders/",
                "  raft-lock users grant anyone inspect"
            })
    void grant(@Mixin CommonOptions options, @Mixin RightArguments arguments)
            throws InterruptedException {
        options.change(new UserChange.Grant(arguments.name, arguments.right()));
        showRights(options, arguments.name);
    }

    @Command(
            name = "revoke",
            description =
                    "Revokes a right from a user, and fails if another right still gives any of"
                            + " that access. The user keeps the locks it holds until it releases"
                            + " them.",
            mixinStandardHelpOptions = true,
            footer = "  raft-lock users revoke billing acquire orders/")
    void revoke(@Mixin CommonOptions options, @Mixin RightArguments arguments)
            throws InterruptedException {
        boolean hadRight =
                options.list().stream()
                        .anyMatch(
                                user ->
                                        user.name().equals(arguments.name)
                                                && user.rights().contains(arguments.right()));
        options.change(new UserChange.Revoke(arguments.name, arguments.right()));
        requireNoAccess(options.list(), arguments.name, arguments.right());
        if (!hadRight) {
            options.output.warn(
                    PrintableText.quoted(arguments.name)
                            + " did not have this right, so nothing was revoked");
        }
        showRights(options, arguments.name);
    }

    /** Throws a {@link CommandException} if the user keeps any part of the revoked right. */
    private static void requireNoAccess(List<Response.User> users, String name, Right revoked) {
        if (isOpen(users)) {
            throw new CommandException(
                    ExitCode.NOT_FINISHED,
                    "everyone may still use all locks, because the cluster has no other user: add one with \"raft-lock users add ops --admin\"");
        }
        List<Right> kept =
                users.stream()
                        .filter(user -> user.name().equals(name))
                        .flatMap(user -> user.rights().stream())
                        .filter(right -> overlaps(right, revoked))
                        .toList();
        if (!kept.isEmpty()) {
            throw new CommandException(
                    ExitCode.NOT_FINISHED,
                    "%s keeps this access to some or all of the locks, because it may %s: revoke that too, with the prefix as it was granted"
                            .formatted(PrintableText.quoted(name), UserList.rights(kept)));
        }
    }

    /** Whether the right allows the other's action for any lock that the other covers. */
    private static boolean overlaps(Right right, Right other) {
        return right.allows(
                other.action(),
                right.prefix().startsWith(other.prefix()) ? right.prefix() : other.prefix());
    }

    private static void showRights(CommonOptions options, String name) throws InterruptedException {
        UserList list = options.read();
        list.users().stream()
                .filter(user -> user.name().equals(name))
                .forEach(
                        user ->
                                options.output.print(
                                        new UserList(List.of(user), list.secretOnly()).json(),
                                        PrintableText.quoted(name)
                                                + " may "
                                                + UserList.rights(user.rights())));
    }
}
