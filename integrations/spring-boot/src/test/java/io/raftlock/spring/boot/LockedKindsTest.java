package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sets, read-write locks and permits, and the guards under them. */
@DirtiesContext
@SpringBootTest(properties = "printers=2", webEnvironment = SpringBootTest.WebEnvironment.NONE)
class LockedKindsTest {
    private static final ColumnGuard ROWS = new ColumnGuard("account", "id", "fence");

    @Autowired private Work work;
    @Autowired private RaftLockClient client;

    @DynamicPropertySource
    static void findNode(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
    }

    static class Work {
        @Locked(names = {"kinds/#{#from}", "kinds/#{#to}"})
        void transfer(long from, long to, Runnable body) {
            body.run();
        }

        @Locked(name = "kinds/prices", mode = Locked.Mode.READ)
        void read(Runnable body) {
            body.run();
        }

        @Locked(name = "kinds/prices", mode = Locked.Mode.WRITE)
        void write(Runnable body) {
            body.run();
        }

        @Locked(name = "kinds/printers", permits = "${printers}")
        void print(Runnable body) {
            body.run();
        }

        @Locked(name = "kinds/printers", permits = "${printers}", skipIfTaken = true)
        void printIfFree(Runnable body) {
            body.run();
        }

        @Locked(name = "kinds/printers", permits = "${printers}")
        CompletableFuture<String> printLater(CompletableFuture<String> page) {
            return page;
        }
    }

    @Configuration
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    @Import(Work.class)
    static class Application {}

    @Test
    void aSetHoldsEachOfItsLocks() {
        work.transfer(
                2,
                1,
                () -> {
                    assertThat(isFree(client.lock("kinds/1"))).isFalse();
                    assertThat(isFree(client.lock("kinds/2"))).isFalse();
                });
        assertThat(isFree(client.lockSet("kinds/1", "kinds/2"))).isTrue();
    }

    @Test
    void theNamesOfASetMayBeEqual() {
        work.transfer(1, 1, () -> assertThat(isFree(client.lock("kinds/1"))).isFalse());
    }

    @Test
    void onlyTheSameSetIsReentrant() {
        AtomicInteger runs = new AtomicInteger();

        work.transfer(1, 2, () -> work.transfer(2, 1, runs::incrementAndGet));
        assertThatThrownBy(
                        () -> work.transfer(1, 2, () -> work.transfer(2, 3, runs::incrementAndGet)))
                .isInstanceOf(LockRefusedException.class);

        assertThat(runs).hasValue(1);
    }

    @Test
    void readersShareTheLockAndAWriterDoesNot() {
        DistributedLock readers = client.readWriteLock("kinds/prices").readLock();
        DistributedLock writers = client.readWriteLock("kinds/prices").writeLock();

        work.read(
                () -> {
                    assertThat(isFree(readers)).isTrue();
                    assertThat(isFree(writers)).isFalse();
                });
        work.write(() -> assertThat(isFree(readers)).isFalse());

        assertThat(isFree(writers)).isTrue();
    }

    @Test
    void eachCallTakesOnePermit() {
        DistributedSemaphore printers = client.semaphore("kinds/printers", 2);
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<String> page = new CompletableFuture<>();

        CompletableFuture<String> printed = work.printLater(page);
        assertThat(printers.availablePermits()).isEqualTo(1);
        work.print(() -> work.printIfFree(runs::incrementAndGet));
        assertThat(runs).hasValue(0);
        work.printIfFree(runs::incrementAndGet);
        assertThat(runs).hasValue(1);
        page.complete("page");

        assertThat(printed.join()).isEqualTo("page");
        assertThat(printers.availablePermits()).isEqualTo(2);
    }

    @Test
    void aThreadDoesNotWaitForItsOwnPermits() {
        assertThatThrownBy(() -> work.print(() -> work.print(() -> work.print(() -> {}))))
                .hasMessageContaining("holds all permits");

        DistributedSemaphore printers = client.semaphore("kinds/printers", 2);
        work.print(() -> work.print(() -> assertThat(printers.availablePermits()).isZero()));
    }

    @Test
    void aColumnGuardGetsTheToken() {
        try (SingleConnectionDataSource database = database()) {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT, fence BIGINT)");
            jdbc.update("INSERT INTO account VALUES (1, 0, 0), (2, 0, ?)", Long.MAX_VALUE);

            work.write(
                    () -> {
                        assertThat(LockedGuards.raiseFence(jdbc, ROWS, 1)).isTrue();
                        assertThat(jdbc.queryForList("SELECT fence FROM account", Long.class))
                                .contains(LockedToken.current().value());
                        assertThat(LockedGuards.raiseFence(jdbc, ROWS, 3)).isFalse();
                        assertThat(LockedGuards.update(jdbc, ROWS, 1, "balance = ?", 5)).isTrue();
                        assertThatThrownBy(() -> LockedGuards.update(jdbc, ROWS, 2, "balance = 9"))
                                .isInstanceOf(StaleTokenException.class);
                    });

            assertThat(jdbc.queryForList("SELECT balance FROM account ORDER BY id", Integer.class))
                    .containsExactly(5, 0);
        }
    }

    @Test
    void aTableGuardChecksEachLockOfASet() throws SQLException {
        try (SingleConnectionDataSource database = database()) {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            TableGuard guard = new TableGuard();
            guard.createTable(database.getConnection());
            database.getConnection().setAutoCommit(false);

            work.transfer(1, 2, () -> LockedGuards.check(jdbc, guard));
            assertThat(jdbc.update("UPDATE raft_lock_guard SET token = ?", Long.MAX_VALUE))
                    .isEqualTo(2);

            assertThatThrownBy(() -> work.transfer(0, 2, () -> LockedGuards.check(jdbc, guard)))
                    .isInstanceOf(StaleTokenException.class)
                    .hasMessageContaining("kinds/2");
        }
    }

    @Test
    void aGuardNeedsAnExclusiveLock() {
        Runnable guarded = () -> LockedGuards.raiseFence(new JdbcTemplate(), ROWS, 1);

        assertThatThrownBy(guarded::run).hasMessageContaining("no @Locked method");
        assertThatThrownBy(() -> work.read(guarded)).hasMessageContaining("several holders");
        assertThatThrownBy(() -> work.print(guarded)).hasMessageContaining("several holders");
    }

    private static SingleConnectionDataSource database() {
        return new SingleConnectionDataSource("jdbc:h2:mem:", /* suppressClose= */ true);
    }

    private static boolean isFree(DistributedLock lock) {
        Optional<LockGrant> grant = lock.tryAcquire(Duration.ZERO);
        grant.ifPresent(LockGrant::release);
        return grant.isPresent();
    }
}
