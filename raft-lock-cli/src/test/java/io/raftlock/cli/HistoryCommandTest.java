package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.server.LocalCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;

/** The commands history and top, against a real node. */
class HistoryCommandTest {
    private static final TimeText BERLIN =
            new TimeText(ZonedDateTime.parse("2026-12-30T09:00+01:00[Europe/Berlin]"));

    @TempDir private static Path folder;

    private static LocalCluster cluster;

    private final CapturedProgram program = CapturedProgram.operating(cluster);

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.in(folder).start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static JsonNode json(String... args) throws IOException {
        CapturedProgram fresh = CapturedProgram.operating(cluster);
        assertThat(fresh.run(args)).isZero();
        return fresh.json();
    }

    @Test
    void aStaleTokenLeadsToTheForcedHoldAndItsSuccessor() throws IOException {
        Instant before = Instant.now();
        LockGrant hung = cluster.client("hung").lock("nightly").acquire();
        String token = Long.toString(hung.token().value());
        assertThat(program.run("release", "nightly", "--force", "--grace=0s", "--reason=a\u001bb"))
                .isZero();
        LockGrant next = cluster.client("next").lock("nightly").acquire();

        assertThat(program.run("history", "--token", token)).isZero();
        assertThat(program.out())
                .containsSubsequence(
                        token,
                        "LOST, forced",
                        "\"hung\"",
                        "forced by \"admin-secret\": \"a\\u{1b}b\"",
                        Long.toString(next.token().value()),
                        "still held",
                        "\"next\"");

        JsonNode holds = json("history", "nightly", "--lost", "--since=1h", "--json").get("holds");
        assertThat(holds).hasSize(1);
        assertThat(holds.get(0).get("estimated").asBoolean()).isFalse();
        assertThat(Instant.parse(holds.get(0).get("began").asText()))
                .isBetween(before.minusSeconds(1), Instant.now());
    }

    @Test
    void aCommandThatRunHadToStopHasLostItsLock(@TempDir Path other) throws Exception {
        try (RunProcess run =
                new RunProcess(
                        other, cluster.endpoints()[0], "stopped", "30s", "sleep 600; true")) {
            run.awaitSleeps(1);
            run.watchdog().destroyForcibly();
            assertThat(run.exitCode()).as(run::errors).isEqualTo(ExitCode.LOCK_LOST);
        }

        assertThat(json("history", "stopped", "--lost", "--json").findValuesAsText("outcome"))
                .containsExactly("gave-up");
    }

    @Test
    void theLimitKeepsTheNewestHoldsAndTopCountsThemAll() throws IOException {
        DistributedLock lock = cluster.client("loop").lock("busy/a");
        long last = 0;
        for (int count = 0; count < 5; count++) {
            try (LockGrant grant = lock.acquire()) {
                last = grant.token().value();
            }
        }

        assertThat(program.run("history", "--prefix=busy/", "--client=loop", "--limit=2")).isZero();
        assertThat(program.out().lines().filter(line -> line.contains("released")))
                .hasSize(2)
                .last()
                .asString()
                .contains(Long.toString(last));
        assertThat(program.out()).contains("There may be older holds");

        assertThat(json("top", "--prefix=busy/", "--json").at("/locks/0/grants").asInt())
                .isEqualTo(5);
        assertThat(json("top", "--prefix=busy/", "--families", "--json").findValuesAsText("name"))
                .containsExactly("busy/*");
    }

    @Test
    void aStoreThatCannotBeOpenedCostsHistoryButNoLock(@TempDir Path other) throws IOException {
        try (LocalCluster broken =
                LocalCluster.in(Files.createDirectory(other.resolve("c"))).start()) {
            broken.stop(0);
            Path store = broken.config(0).dataDir().resolve("history");
            Files.move(store, other.resolve("aside"));
            Files.writeString(store, "not a directory");
            broken.heal();
            broken.client("job").lock("a").acquire().close();

            CapturedProgram operator = CapturedProgram.operating(broken);
            assertThat(operator.run("history", "a")).isZero();
            assertThat(operator.out()).contains("no holds found", "may be missing");
        }
    }

    @Test
    void aHistoryThatIsSwitchedOffSaysHowToSwitchItOn(@TempDir Path other) throws IOException {
        try (LocalCluster off = LocalCluster.in(other).settings("history: {size-mib: 0}").start()) {
            CapturedProgram operator = CapturedProgram.operating(off);

            assertThat(operator.run("history")).isEqualTo(ExitCode.CANNOT_START);
            assertThat(operator.err()).contains("history.size-mib");
            assertThat(off.config(0).dataDir().resolve("history")).doesNotExist();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "history a --prefix=b, found NAME and --prefix",
        "history --since=soon, '--since: found \"soon\", expected a time such as 2h'",
        "history --since=, expected a time",
        "history --since=UTC, expected a time",
        "history --since=1h30, expected a time",
        "history --until=2026-02-30, expected a time",
        "history --since=1h --until=2h, is before --since",
        "history --limit=0, '--limit: found 0'",
        "history --token=0, '--token: found 0'",
        "top --by=size, 'expected one of grants, failed-tries, waiting'",
    })
    void aMistakeIsExplained(String command, String error) {
        assertThat(program.run(command.split(" ", -1))).isEqualTo(ExitCode.CANNOT_START);
        assertThat(program.err()).contains(error);
    }

    @ParameterizedTest
    @CsvSource({
        "2h, 2026-12-30T06:00:00Z",
        "1h30m, 2026-12-30T06:30:00Z",
        "yesterday, 2026-12-28T23:00:00Z",
        "yesterday 3:12, 2026-12-29T02:12:00Z",
        "8:30 UTC, 2026-12-29T08:30:00Z",
        "2026-12-01 3:12 +0100, 2026-12-01T02:12:00Z",
        "2026-12-01t03:12:00-05:00, 2026-12-01T08:12:00Z",
        "7d, 2026-12-23T08:00:00Z",
        "3:12, 2026-12-30T02:12:00Z",
        "23:30:15, 2026-12-29T22:30:15Z",
        "2026-12-01, 2026-11-30T23:00:00Z",
        "2026-12-01 03:12, 2026-12-01T02:12:00Z",
        "2026-12-01 03:12:00.250, 2026-12-01T02:12:00.250Z",
        "2026-12-01T03:12:00Z, 2026-12-01T03:12:00Z",
    })
    void aTimeWithoutAZoneIsLocalAndInThePast(String text, Instant expected) {
        assertThat(BERLIN.parse("--since", text, null).firstMillis())
                .isEqualTo(expected.toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource({
        "2026-10-25, 2026-10-25T22:59:59.999Z",
        "3:12, 2026-12-30T02:12:59.999Z",
        "3:12:00, 2026-12-30T02:12:00Z",
        "2h, 2026-12-30T06:00:00Z"
    })
    void aDayOrAMinuteLastsUntilItsEnd(String text, Instant expected) {
        assertThat(BERLIN.parse("--until", text, null).lastMillis())
                .isEqualTo(expected.toEpochMilli());
        assertThat(BERLIN.parse("--until", text, null).warning()).isEmpty();
    }

    @Test
    void aRepeatedOrSkippedLocalTimeIsNamed() {
        TimeText.Span repeated = BERLIN.parse("--since", "2026-10-25 02:10", null);

        assertThat(BERLIN.formatWithOffset(repeated.firstMillis())).endsWith("02:10:00.000 +02:00");
        assertThat(BERLIN.formatWithOffset(repeated.lastMillis())).endsWith("02:10:59.999 +01:00");
        assertThat(repeated.warning().orElseThrow()).contains("twice", "+02:00 or +01:00");
        assertThat(BERLIN.parse("--since", "2026-03-29 02:10", null).warning().orElseThrow())
                .contains("does not exist", "03:10+02:00");
    }

    @Test
    void theHoldsOfADayAreFoundAndThePeriodIsShown() {
        String since = LocalDate.now(ZoneOffset.UTC) + " UTC";
        cluster.client("report").lock("daily").acquire().release();

        assertThat(program.run("history", "daily", "--since", since, "--until=today UTC")).isZero();
        assertThat(program.out()).containsSubsequence("report", "Searched from", ":59.999 ");
    }

    @ParameterizedTest
    @CsvSource({
        "2020-03-01 10:00, 11:00, 2020-03-01 11:00:59.999",
        "2020-03-01 10:00:30, 10:00, 2020-03-01 10:00:59.999",
        "2020-03-01 23:00, 5:00, 2020-03-02 05:00:59.999",
        "2020-03-01, 11:00, 2020-03-01 11:00:59.999"
    })
    void anEndWithoutADayFollowsTheDayOfTheStart(String since, String until, String end) {
        assertThat(program.run("history", "--since", since, "--until", until)).isZero();
        assertThat(program.out()).contains(end);
    }
}
