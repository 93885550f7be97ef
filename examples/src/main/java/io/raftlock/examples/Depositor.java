package io.raftlock.examples;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.StaleTokenException;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;

/**
 * A program that adds an amount to an account under a lock: it reads the balance, waits for a line
 * on its input, and writes the new balance. Prints a line when it has read, and one when it has
 * written or was refused.
 *
 * <p>Arguments: the account, whose lock is {@code accounts/ACCOUNT}; the amount; whether the read
 * and the write are guarded; the JDBC URL of the {@link AccountTable}; the nodes' addresses.
 */
public final class Depositor {
    static final Duration TTL = Duration.ofSeconds(2);

    private static final int FIRST_ENDPOINT = 4;

    private Depositor() {}

    /** Makes one deposit. */
    public static void main(String[] arguments) throws IOException, SQLException {
        if (arguments.length <= FIRST_ENDPOINT) {
            System.err.println("usage: Depositor ACCOUNT AMOUNT GUARDED JDBC_URL HOST:PORT...");
            System.exit(2);
        }
        String account = arguments[0];
        long amount = Long.parseLong(arguments[1]);
        boolean guarded = Boolean.parseBoolean(arguments[2]);
        try (AccountTable accounts = new AccountTable(arguments[3]);
                RaftLockClient client =
                        Security.clientBuilder()
                                .endpoints(
                                        Arrays.copyOfRange(
                                                arguments, FIRST_ENDPOINT, arguments.length))
                                .sessionTtl(TTL)
                                .build();
                LockGrant grant = client.lock("accounts/" + account).acquire()) {
            long balance =
                    guarded ? accounts.read(account, grant.token()) : accounts.balance(account);
            System.out.printf("reads %d with token %d%n", balance, grant.token().value());
            awaitLine();
            if (guarded) {
                accounts.write(account, balance + amount, grant.token());
            } else {
                accounts.writeUnguarded(account, balance + amount);
            }
            System.out.printf("writes %d%n", balance + amount);
        } catch (StaleTokenException refused) {
            System.out.println("is refused: " + refused.getMessage());
        }
    }

    private static void awaitLine() throws IOException {
        BufferedReader input =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        if (input.readLine() == null) {
            throw new DemoFailure("the program that started this one has ended");
        }
    }
}
