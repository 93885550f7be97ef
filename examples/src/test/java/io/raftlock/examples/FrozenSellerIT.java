package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.examples.Seller.Answer;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.LineProcess;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Two instances sell 300 items with {@code TableGuard.call}. One is a process that is stopped in
 * the middle of its calls, with its connections open.
 */
class FrozenSellerIT {
    private static final int ITEMS = 300;
    private static final int MAX_STEPS = 30;

    /** Shorter than the session's TTL, and than MariaDB's own wait for a row. */
    private static final Duration BOUND = Duration.ofSeconds(40);

    @AutoClose static ProcessCluster cluster;

    private final Map<Integer, Answer> answers = new HashMap<>();
    private int lastOrder;
    private Seller healthy;
    private LineProcess other;

    @BeforeAll
    static void startCluster() {
        cluster = ProcessCluster.layOut(Path.of("target", "frozen-seller"), 1, List.of());
        cluster.start();
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void theSaleGoesOnWithoutAFrozenInstance(Database database) throws Exception {
        sell(database, /* hasTimeLimit= */ true, 4, BOUND);
    }

    @Test
    void inPostgreSqlThatNeedsNoTimeLimit() throws Exception {
        sell(Database.POSTGRESQL, /* hasTimeLimit= */ false, 4, BOUND);
    }

    @Tag("long")
    @Test
    void withoutATimeLimitAFreezeAtAnyStepCostsTheTtl() throws Exception {
        sell(Database.POSTGRESQL, /* hasTimeLimit= */ false, 1, Seller.SHORT_TTL.plusSeconds(3));
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aFreezeAtAnyStepCostsTheTimeLimit(Database database) throws Exception {
        sell(database, /* hasTimeLimit= */ true, 1, Seller.LIMIT.plusMillis(750));
    }

    private void sell(Database database, boolean hasTimeLimit, int stride, Duration maxDelay)
            throws Exception {
        String endpoint = cluster.endpoints()[0];
        List<String> command =
                Programs.java(
                        Programs.SMALL_JVM,
                        Seller.class.getName(),
                        List.of(database.name(), endpoint, String.valueOf(hasTimeLimit)));
        try (Connection connection = database.connect();
                Seller here = new Seller(database, endpoint, hasTimeLimit);
                LineProcess there = new LineProcess(command)) {
            healthy = here;
            other = there;
            createTables(connection);
            sellOnBoth();
            int freezes = 0;
            for (int step = 0; step < MAX_STEPS && freezeAt(step, maxDelay); step += stride) {
                freezes++;
                sellOnBoth();
            }
            // Setting the time limit is a step of its own.
            assertThat(freezes).isGreaterThan((hasTimeLimit ? 12 : 11) / stride);
            while (!answers.containsValue(Answer.SOLD_OUT) && lastOrder < 2 * ITEMS) {
                sellOnBoth();
            }
            compareAnswers(connection);
            System.out.printf(
                    "%s: %d freezes, %d sold, %d failed, %d unknown%n",
                    database,
                    freezes,
                    count(Answer.SOLD),
                    count(Answer.FAILED),
                    count(Answer.UNKNOWN));
        }
    }

    private static void createTables(Connection connection) throws SQLException {
        Database.execute(
                connection,
                "DROP TABLE IF EXISTS sale_tokens, sale_stock, sale_order",
                "CREATE TABLE sale_stock (items INT)",
                "CREATE TABLE sale_order (id INT PRIMARY KEY)",
                "INSERT INTO sale_stock VALUES (" + ITEMS + ")");
        Seller.GUARD.createTable(connection);
    }

    private void sellOnBoth() throws Exception {
        int order = ++lastOrder;
        other.writeLine(order + " -1");
        Answer _ = sellHere();
        recordAnswer(order, nextLine());
    }

    private Answer sellHere() throws SQLException {
        Answer answer = healthy.sell(++lastOrder, Tap.NONE);
        answers.put(lastOrder, answer);
        return answer;
    }

    /** Returns false if the call has no such step. */
    private boolean freezeAt(int step, Duration maxDelay) throws Exception {
        int order = ++lastOrder;
        other.writeLine(order + " " + step);
        String line = nextLine();
        if (line.startsWith("answer ")) {
            recordAnswer(order, line);
            return false;
        }
        Programs.pause(other.pid());
        long start = System.nanoTime();
        Answer answer;
        Duration delay;
        do {
            answer = sellHere();
            delay = Duration.ofNanos(System.nanoTime() - start);
        } while (answer != Answer.SOLD && delay.compareTo(maxDelay) < 0);
        assertThat(delay).as(line).isLessThan(maxDelay);

        Programs.signal(other.pid(), "CONT");
        other.writeLine("");
        recordAnswer(order, nextLine());
        if (line.contains("sale_") || line.contains("the last check")) {
            assertThat(answers.get(order)).as("overtaken when " + line).isNotEqualTo(Answer.SOLD);
        }
        System.out.printf(
                "resumed in %d ms, %s: %.70s%n", delay.toMillis(), answers.get(order), line);
        return true;
    }

    /** Skips the other instance's log. */
    private String nextLine() throws Exception {
        String line;
        do {
            line = other.readLine(BOUND).orElseThrow();
        } while (!line.startsWith("answer ") && !line.startsWith("frozen "));
        return line;
    }

    private void recordAnswer(int order, String line) {
        answers.put(order, Answer.valueOf(line.substring("answer ".length())));
    }

    private void compareAnswers(Connection connection) throws SQLException {
        assertThat(Database.number(connection, "SELECT items FROM sale_stock")).isZero();
        assertThat(Database.number(connection, "SELECT COUNT(*) FROM sale_order")).isEqualTo(ITEMS);
        for (Map.Entry<Integer, Answer> answer : answers.entrySet()) {
            if (answer.getValue() != Answer.UNKNOWN) {
                String query = "SELECT COUNT(*) FROM sale_order WHERE id = " + answer.getKey();
                assertThat(Database.number(connection, query) == 1)
                        .as("order %s is stored", answer)
                        .isEqualTo(answer.getValue() == Answer.SOLD);
            }
        }
    }

    private int count(Answer answer) {
        return Collections.frequency(answers.values(), answer);
    }
}
