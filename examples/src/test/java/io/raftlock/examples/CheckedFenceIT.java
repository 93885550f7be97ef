package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** A {@link TableGuard} passes only what it has checked, whatever triggers and snapshots do. */
class CheckedFenceIT {
    private final TableGuard guard = new TableGuard("checked_tokens");
    @AutoClose private Connection first;
    @AutoClose private Connection second;

    private void open(Database database) throws SQLException {
        first = database.connect(Connection.TRANSACTION_REPEATABLE_READ);
        second = database.connect(Connection.TRANSACTION_REPEATABLE_READ);
        Database.execute(
                first,
                "DROP TABLE IF EXISTS checked_tokens, checked_data",
                "CREATE TABLE checked_data (id INT)");
        guard.createTable(first);
        first.commit();
    }

    private void addAuditTrigger() throws SQLException {
        Database.execute(
                first,
                "ALTER TABLE checked_tokens ADD changes INT DEFAULT 0",
                "CREATE TRIGGER checked_audit BEFORE UPDATE ON checked_tokens FOR EACH ROW SET NEW.changes = OLD.changes + 1");
    }

    private void commit(Connection connection, String lock, long token) throws SQLException {
        guard.check(connection, lock, new FencingToken(token));
        connection.commit();
    }

    private static void takeSnapshot(Connection connection) throws SQLException {
        assertThat(Database.number(connection, "SELECT COUNT(*) FROM checked_data")).isZero();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "MARIADB.*")
    void aTriggerLetsNoStaleTokenPass(Database database) throws SQLException {
        open(database);
        addAuditTrigger();
        commit(first, "a", 20);
        assertThatThrownBy(() -> commit(first, "a", 10)).isInstanceOf(StaleTokenException.class);
        first.rollback();
        takeSnapshot(first);
        assertThatThrownBy(() -> commit(first, "a", 10)).isInstanceOf(StaleTokenException.class);
        commit(first, "a", 20);
    }

    @Test
    void aFenceThatATriggerKeepsDownIsNoFence() throws SQLException {
        open(Database.POSTGRESQL);
        commit(first, "a", 10);
        Database.execute(
                first,
                "CREATE OR REPLACE FUNCTION checked_skip() RETURNS trigger AS 'BEGIN RETURN OLD; END' LANGUAGE plpgsql",
                "CREATE TRIGGER skip BEFORE UPDATE ON checked_tokens FOR EACH ROW EXECUTE FUNCTION checked_skip()");
        assertThatThrownBy(() -> commit(first, "a", 20)).hasMessageContaining("triggers");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "H2")
    void aSnapshotThatLacksAnEarlierHoldersCommitIsRefused(Database database) throws SQLException {
        open(database);
        // The row is new in the first round, and exists in the second.
        refusesOldSnapshot(database, 10);
        refusesOldSnapshot(database, 20);
        if (database != Database.POSTGRESQL) {
            addAuditTrigger();
            refusesOldSnapshot(database, 30);
        }
    }

    private void refusesOldSnapshot(Database database, long token) throws SQLException {
        takeSnapshot(second);
        commit(first, "b", token);
        assertThatThrownBy(
                        () -> guard.check(second, List.of("a", "b"), new FencingToken(token + 1)))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        failure -> assertThat(database.isSerializationFailure(failure)).isTrue());
        second.rollback();
        takeSnapshot(second);
        commit(second, "b", token + 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MARIADB_CONNECTOR_J"})
    void newLocksDoNotWaitForEachOther(Database database) throws SQLException {
        open(database);
        takeSnapshot(first);
        takeSnapshot(second);
        guard.check(first, "a", new FencingToken(1));
        commit(second, "b", 2);
    }
}
