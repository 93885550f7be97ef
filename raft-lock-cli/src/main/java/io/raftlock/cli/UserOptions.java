package io.raftlock.cli;

import io.raftlock.protocol.Login;
import io.raftlock.server.config.ConfigText;
import io.raftlock.server.config.ValueText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Options that select the user to authenticate as. */
final class UserOptions {
    private static final String USER_VARIABLE = "RAFT_LOCK_USER";
    private static final String SECRET_FILE_VARIABLE = "RAFT_LOCK_SECRET_FILE";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "Authenticate as this user instead of with the admin-secret. Default: RAFT_LOCK_USER.")
    private @Nullable String name;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "File that contains the user's secret. Default: RAFT_LOCK_SECRET_FILE.")
    private @Nullable Path secretFile;

    /**
     * Returns the user name and secret, or empty if neither is configured.
     *
     * @param variables returns the value of an environment variable
     * @throws CommandException if only one of them is given, or the file has no secret
     */
    Optional<Login> login(Function<String, Optional<String>> variables) {
        Optional<String> user =
                Optional.ofNullable(name)
                        .or(() -> variables.apply(USER_VARIABLE).map(String::strip));
        Optional<Path> file =
                Optional.ofNullable(secretFile)
                        .or(() -> variables.apply(SECRET_FILE_VARIABLE).map(Path::of));
        if (user.isPresent() != file.isPresent()) {
            throw new CommandException(
                    user.isPresent()
                            ? "the user \"%s\" needs a secret: pass --secret-file FILE or set %s"
                                    .formatted(user.get(), SECRET_FILE_VARIABLE)
                            : "the secret in %s needs a user: pass --user NAME or set %s"
                                    .formatted(file.get(), USER_VARIABLE));
        }
        return user.map(userName -> read(userName, file.orElseThrow()));
    }

    private static Login read(String user, Path file) {
        String secret = ValueText.strip(ConfigText.read(file));
        if (!secret.isEmpty() && secret.lines().count() == 1) {
            return new Login(user, secret);
        }
        throw new CommandException(
                "%s must contain one line, the secret of \"%s\"".formatted(file, user));
    }
}
