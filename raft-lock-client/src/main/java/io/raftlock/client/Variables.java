package io.raftlock.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlock.io.UserFile;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The environment variables that tell a client how to reach its cluster. */
record Variables(Map<String, String> environment) {
    /** One word of ASCII, with any blanks and byte order mark that an editor has added. */
    private static final Pattern SECRET =
            Pattern.compile("[\\p{Z}\\p{C}]*+(\\p{Graph}++)[\\p{Z}\\p{C}]*+");

    Optional<Credentials> credentials() {
        requireBoth("USER", "SECRET_FILE");
        return parse(
                "SECRET_FILE",
                file -> new Credentials(get("USER").orElseThrow(), secretIn(Path.of(file))));
    }

    /** Returns the options with the variables applied, or empty if none is about TLS. */
    Optional<TlsOptions> tls(TlsOptions options) {
        requireBoth("CERT", "KEY");
        TlsOptions trusting = parse("CA", file -> options.authority(Path.of(file))).orElse(options);
        TlsOptions named = parse("SERVER_NAME", trusting::serverName).orElse(trusting);
        return parse(
                        "CERT",
                        file -> named.certificate(Path.of(file), Path.of(get("KEY").orElseThrow())))
                .or(() -> get("CA").or(() -> get("SERVER_NAME")).map(_ -> named));
    }

    /**
     * Passes the variable's value to the parser, if it is set, and names the variable if it is
     * refused.
     */
    <T> Optional<T> parse(String suffix, Function<String, T> parser) {
        try {
            return get(suffix).map(parser);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "RAFT_LOCK_" + suffix + ": " + invalid.getMessage(), invalid);
        }
    }

    private Optional<String> get(String suffix) {
        return Optional.ofNullable(environment.get("RAFT_LOCK_" + suffix))
                .map(String::strip)
                .filter(value -> !value.isEmpty());
    }

    private void requireBoth(String one, String other) {
        if (get(one).isPresent() != get(other).isPresent()) {
            throw new IllegalArgumentException(
                    "only one of RAFT_LOCK_%s and RAFT_LOCK_%s is set: set both, or neither"
                            .formatted(one, other));
        }
    }

    private static String secretIn(Path file) {
        Matcher secret = SECRET.matcher(new String(UserFile.read(file), UTF_8));
        if (!secret.matches()) {
            throw new IllegalArgumentException(
                    file + " must contain only the user's secret, as UTF-8 text");
        }
        return secret.group(1);
    }
}
