package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.LogLines;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The commands against a real node, whose users then use it. */
class UsersCommandTest {
    @TempDir private Path folder;

    private CapturedProgram program = new CapturedProgram();
    private String address;
    private Path config;
    private LocalCluster node;

    @BeforeEach
    void startNode() throws Exception {
        node = LocalCluster.in(folder).start();
        address = node.clientAddress(0);
        config = node.configFile(0);
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    private int users(String... args) {
        return run("users", args, "--config", config.toString());
    }

    private int asBilling(String command, String... args) {
        return run(
                command,
                args,
                "--endpoints",
                address,
                "--user",
                "billing",
                "--secret-file",
                folder.resolve("billing.secret").toString());
    }

    private int run(String command, String[] args, String... more) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of(args));
        all.addAll(List.of(more));
        program = new CapturedProgram();
        return program.run(all.toArray(String[]::new));
    }

    /** Adds a user, and keeps its secret in a file. */
    private String add(String name, String... options) throws Exception {
        assertThat(
                        users(
                                Stream.concat(Stream.of("add", name), Stream.of(options))
                                        .toArray(String[]::new)))
                .as(program.err())
                .isZero();
        Files.writeString(folder.resolve(name + ".secret"), program.out());
        return program.out().strip();
    }

    private RaftLockClient client(String user, String secret) {
        return RaftLockClient.builder()
                .endpoints(address)
                .credentials(new Credentials(user, secret))
                .build();
    }

    @Test
    void theAdminSecretMayAskForAHolder() throws Exception {
        String secret = add("billing", "--admin");
        assertThat(users("grant", "billing", "acquire", "orders/")).isZero();
        String[] asAdmin = {"--config", config.toString()};

        try (RaftLockClient billing = client("billing", secret);
                LockGrant grant = billing.lock("orders/1").acquire();
                LogLines audit = new LogLines("io.raftlock.audit")) {
            assertThat(run("holder", asAdmin, "orders/1")).as(program.err()).isZero();
            assertThat(audit.lines()).isEmpty();
            assertThat(program.out()).contains("token     " + grant.token().value());
        }
        assertThat(run("holder", asAdmin, "orders/1")).as(program.err()).isZero();
        assertThat(program.out()).contains("\"orders/1\" is free");
    }

    @Test
    void usersComeGetRightsAndGo() throws Exception {
        assertThat(users("list")).isZero();
        assertThat(program.out()).contains("there are no users: everyone may use all locks");
        add("ops", "--admin");
        String secret = add("billing");
        assertThat(program.err()).contains("added \"billing\"; save the secret");
        assertThat(secret).hasSize(43);
        assertThat(users("grant", "billing", "acquire", "orders/")).isZero();
        assertThat(program.out().strip()).isEqualTo("\"billing\" may acquire \"orders/\"");
        assertThat(users("list")).isZero();
        assertThat(program.out().lines().map(line -> line.replaceAll(" +", " ").strip()))
                .containsExactly(
                        "USER CREDENTIAL MAY",
                        "billing secret acquire \"orders/\"",
                        "ops secret administer everything");

        assertThat(users("list", "--json")).isZero();
        assertThat(program.out())
                .containsIgnoringWhitespaces(
                        """
                        {"name": "billing", "shows": "secret",
                         "rights": [{"right": "acquire", "prefix": "orders/"}]}
                        """);

        try (RaftLockClient billing = client("billing", secret);
                LockGrant grant = billing.lock("orders/1").acquire()) {
            assertThat(grant.isHeld()).isTrue();
            assertThatThrownBy(() -> billing.lock("stock").acquire())
                    .isInstanceOf(LockRefusedException.class)
                    .hasMessageContaining("\"billing\" may not acquire \"stock\"");
            assertThat(asBilling("holder", "orders/1")).as(program.err()).isZero();
            assertThat(asBilling("holder", "stock")).isEqualTo(2);
            assertThat(program.err()).contains("\"billing\" may not inspect \"stock\"");
            assertThat(asBilling("users", "list")).isEqualTo(2);
            assertThat(program.err()).contains("\"billing\" may not administer the cluster");
        }

        assertThat(users("renew", "billing")).isZero();
        try (RaftLockClient billing = client("billing", secret)) {
            assertThatThrownBy(() -> billing.lock("orders/1").acquire())
                    .isInstanceOf(LockRefusedException.class)
                    .hasMessageContaining("authentication failed for the user \"billing\"");
        }
        assertThat(asBilling("users", "list")).isEqualTo(2);
        assertThat(program.err()).contains("authentication failed for the user \"billing\"");
        assertThat(users("remove", "billing")).isZero();
        assertThat(users("remove", "ops")).isEqualTo(2);
        assertThat(program.err()).contains("is the last who may administer");
    }

    @Test
    void revokingARightThatWasNotGrantedIsReported() throws Exception {
        add("ops", "--admin");
        add("billing");
        assertThat(users("grant", "billing", "acquire", "orders/")).isZero();
        assertThat(users("revoke", "billing", "acquire", "stock/")).isZero();
        assertThat(program.err()).contains("nothing was revoked");
        assertThat(program.out()).contains("may acquire \"orders/\"");
        assertThat(users("revoke", "billing", "acquire", "orders/")).isZero();
        assertThat(program.err()).isEmpty();
        assertThat(program.out()).contains("may do nothing");
    }

    @Test
    void nobodyBecomesAnAdministratorUnasked() throws Exception {
        assertThat(users("add", "billing")).isEqualTo(2);
        assertThat(program.err()).contains("users add ops --admin");
        assertThat(users("add", "anyone", "--admin")).isEqualTo(2);
        add("anyone");
        assertThat(users("add", "billing", "--certificate")).isEqualTo(2);

        add("ops", "--admin");
        add("billing");
        add("robot", "--admin", "--certificate");

        assertThat(users("list")).isZero();
        assertThat(program.out().lines().skip(1).map(line -> line.replaceAll(" +", " ").strip()))
                .containsExactly(
                        "anyone nothing acquire everything",
                        "billing secret do nothing",
                        "ops secret administer everything",
                        "robot certificate administer everything");
    }

    @Test
    void revokingFailsWhileTheUserKeepsAnyOfThatAccess() throws Exception {
        add("anyone");
        assertThat(users("revoke", "anyone", "acquire")).isEqualTo(8);
        assertThat(program.err()).contains("everyone may still use all locks");
        add("ops", "--admin");
        add("billing");
        assertThat(users("grant", "billing", "acquire", "orders/")).isZero();

        for (String right :
                List.of("acquire", "acquire orders", "acquire orders/eu/", "inspect orders/")) {
            assertThat(users(("revoke billing " + right).split(" ", -1))).as(right).isEqualTo(8);
            assertThat(program.err()).contains("because it may acquire \"orders/\"");
        }
        assertThat(users("revoke", "ops", "free", "orders/")).isEqualTo(8);
        assertThat(program.err()).contains("because it may administer everything");
        assertThat(users("revoke", "billing", "free", "orders/")).isZero();

        // The right that was named is gone, although the command fails.
        assertThat(users("grant", "billing", "acquire")).isZero();
        assertThat(users("revoke", "billing", "acquire")).isEqualTo(8);
        assertThat(users("revoke", "billing", "acquire", "orders/")).isZero();
        assertThat(program.out()).contains("may do nothing");
    }

    @Test
    void whatIsTypedWrongIsExplained() throws Exception {
        assertThat(users("grant", "billing", "aquire")).isEqualTo(2);
        assertThat(program.err()).contains("inspect, acquire, free, administer");
        assertThat(users("grant", "billing", "acquire")).isEqualTo(2);
        assertThat(program.err()).contains("there is no user \"billing\"");
        assertThat(asBilling("users", "list")).isEqualTo(2);
        assertThat(program.err()).contains("billing.secret: does not exist");
        Files.writeString(folder.resolve("billing.secret"), "\n");
        assertThat(asBilling("backup", folder.resolve("b").toString())).isEqualTo(2);
        assertThat(program.err()).contains("must contain one line");
    }
}
