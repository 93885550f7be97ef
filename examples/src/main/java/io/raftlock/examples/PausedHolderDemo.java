package io.raftlock.examples;

import org.h2.tools.Server;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Shows what a paused holder of a lock does to the data, without a guard and with one. A and B each
 * add to an account under one lock; A is stopped between its read and its write, for longer than
 * its session lives, and goes on when B has read. Ends with 0 if a deposit was lost without the
 * guard, and none with it.
 *
 * <p>Arguments: the JDBC URL of a database without a table {@code account} (by default an H2 in
 * memory), then the nodes' addresses for clients (by default those of {@code scripts/cluster}). See
 * {@link Security} for a cluster with TLS or users; the user must be able to acquire {@code
 * accounts/}.
 */
public final class PausedHolderDemo {
    private static final List<String> DEFAULT_ENDPOINTS =
            List.of("127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403");
    private static final long OF_A = 10;
    private static final long OF_B = 50;

    private final Narrator narrator = new Narrator(System.out);
    private final AccountTable accounts;
    private final String jdbcUrl;
    private final List<String> endpoints;

    private PausedHolderDemo(AccountTable accounts, String jdbcUrl, List<String> endpoints) {
        this.accounts = accounts;
        this.jdbcUrl = jdbcUrl;
        this.endpoints = endpoints;
    }

    /** Runs the demonstration. */
    public static void main(String[] arguments) throws SQLException {
        List<String> endpoints = new ArrayList<>(Arrays.asList(arguments));
        boolean isGiven = !endpoints.isEmpty() && endpoints.get(0).startsWith("jdbc:");
        String jdbcUrl = isGiven ? endpoints.remove(0) : startH2();
        boolean isProtected;
        try (AccountTable accounts = new AccountTable(jdbcUrl)) {
            accounts.create();
            try {
                isProtected =
                        new PausedHolderDemo(
                                        accounts,
                                        jdbcUrl,
                                        endpoints.isEmpty() ? DEFAULT_ENDPOINTS : endpoints)
                                .play();
            } finally {
                accounts.drop();
            }
        }
        System.exit(isProtected ? 0 : 1);
    }

    /** Starts a database that other processes can use, and returns its URL. */
    private static String startH2() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        Server server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-tcpDaemon");
        return "jdbc:h2:tcp://127.0.0.1:%d/mem:bank".formatted(server.start().getPort());
    }

    private boolean play() throws SQLException {
        narrator.say(
                "A adds %d to an empty account, and B adds %d, both under one lock."
                        .formatted(OF_A, OF_B));
        narrator.part("Without a guard");
        long damaged = deposit("unguarded", false);
        narrator.add("the balance is %d: A's %d are lost".formatted(damaged, OF_A));
        narrator.part("With a guard");
        deposit("guarded", true);
        long kept = retry("guarded");
        narrator.add("the balance is %d: nothing is lost".formatted(kept));
        return damaged == OF_B && kept == OF_A + OF_B;
    }

    /** Returns the balance after the deposits of A and B. */
    private long deposit(String account, boolean guarded) throws SQLException {
        accounts.open(account);
        try (DepositorProcess a = start(account, OF_A, guarded)) {
            narrator.tell("A", a.line());
            a.pause();
            a.proceed();
            narrator.tell("A", "is paused (SIGSTOP) before it can write");
            try (DepositorProcess b = start(account, OF_B, guarded)) {
                narrator.tell("B", b.line());
                a.resume();
                narrator.tell("A", "resumes (SIGCONT), unaware that it has lost the lock");
                narrator.tell("A", a.line());
                b.proceed();
                narrator.tell("B", b.line());
            }
        }
        return accounts.balance(account);
    }

    /** Returns the balance after A has repeated the deposit that was refused. */
    private long retry(String account) throws SQLException {
        narrator.tell("A", "tries again");
        try (DepositorProcess a = start(account, OF_A, true)) {
            narrator.tell("A", a.line());
            a.proceed();
            narrator.tell("A", a.line());
        }
        return accounts.balance(account);
    }

    private DepositorProcess start(String account, long amount, boolean guarded) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                account,
                                Long.toString(amount),
                                Boolean.toString(guarded),
                                jdbcUrl));
        arguments.addAll(endpoints);
        return new DepositorProcess(arguments);
    }
}
