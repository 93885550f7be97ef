package io.raftlock.examples;

import io.raftlock.client.OutcomeUnknownException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.TableGuard;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

import javax.sql.DataSource;

/** One instance of a shop, which sells with a read and a write that only the guard protects. */
final class Seller implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(1);
    static final TableGuard GUARD = new TableGuard("sale_tokens");

    /** Far longer than any wait in the test, so that only the time limit can free the lock. */
    private static final Duration SESSION_TTL = Duration.ofMinutes(2);

    /** For calls without a time limit. */
    static final Duration SHORT_TTL = Duration.ofSeconds(3);

    private static final Pattern STEP =
            Pattern.compile("getConnection|setAutoCommit|execute|commit|return");

    private static final BufferedReader INPUT =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

    enum Answer {
        SOLD,
        SOLD_OUT,
        FAILED,
        UNKNOWN
    }

    private final Database database;
    private final boolean hasTimeLimit;
    private final RaftLockClient client;
    private Connection connection;

    Seller(Database database, String endpoint, boolean hasTimeLimit) throws SQLException {
        this.hasTimeLimit = hasTimeLimit;
        this.database = database;
        this.connection = database.connect();
        this.client =
                RaftLockClient.builder()
                        .endpoints(endpoint)
                        .sessionTtl(hasTimeLimit ? SESSION_TTL : SHORT_TTL)
                        .build();
    }

    /**
     * Reads lines with an order's number and the step after which to freeze, and prints the
     * answers. Step 0 follows the grant, and a negative step is none.
     */
    public static void main(String[] arguments) throws Exception {
        try (Seller seller =
                new Seller(
                        Database.valueOf(arguments[0]),
                        arguments[1],
                        Boolean.parseBoolean(arguments[2]))) {
            for (String line = INPUT.readLine(); line != null; line = INPUT.readLine()) {
                String[] words = line.split(" ", 2);
                Tap tap = freezingAfter(Integer.parseInt(words[1]));
                System.out.println("answer " + seller.sell(Integer.parseInt(words[0]), tap));
            }
        }
    }

    private static Tap freezingAfter(int step) {
        AtomicInteger done = new AtomicInteger();
        return (name, call) -> {
            if (step == 0 && name.equals("getConnection")) {
                freeze("the grant");
            }
            if (name.equals("commit") && done.incrementAndGet() == step) {
                freeze("the last check of the hold");
            }
            Object result = call.proceed();
            if (STEP.matcher(name).lookingAt() && done.incrementAndGet() == step) {
                freeze(name.replaceAll("\\s+", " "));
            }
            return result;
        };
    }

    /** Waits for the test to stop this process, to resume it, and to send a line. */
    private static void freeze(String step) throws IOException {
        System.out.println("frozen after " + step);
        INPUT.readLine();
    }

    Answer sell(int order, Tap tap) throws SQLException {
        if (!connection.isValid(10)) {
            connection.close();
            connection = database.connect();
        }
        try {
            DataSource pool = tap.poolOf(connection);
            return hasTimeLimit
                    ? GUARD.call(pool, client.lock("sale"), LIMIT, used -> book(used, order))
                    : GUARD.call(pool, client.lock("sale"), used -> book(used, order));
        } catch (OutcomeUnknownException unknown) {
            return Answer.UNKNOWN;
        } catch (Exception failure) {
            System.err.println("order " + order + " failed: " + failure);
            return Answer.FAILED;
        }
    }

    private static Answer book(Connection connection, int order) throws SQLException {
        long stock = Database.number(connection, "SELECT items FROM sale_stock");
        if (stock == 0) {
            return Answer.SOLD_OUT;
        }
        Database.execute(connection, "INSERT INTO sale_order VALUES (" + order + ")");
        Database.execute(connection, "UPDATE sale_stock SET items = " + (stock - 1));
        return Answer.SOLD;
    }

    @Override
    public void close() throws SQLException {
        client.close();
        connection.close();
    }
}
