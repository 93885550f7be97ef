package com.example.accounts;

import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.spring.boot.Locked;
import io.raftlock.spring.boot.LockedGuards;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** The balances, each of which one instance changes at a time. */
@Service
public class Accounts {
    private static final ColumnGuard GUARD = new ColumnGuard("account", "id", "fence");

    private final JdbcTemplate jdbc;

    Accounts(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    /** Returns the balance, or zero if there is no such account. */
    public long balance(long id) {
        return jdbc
                .queryForList("SELECT balance FROM account WHERE id = ?", Long.class, id)
                .stream()
                .findFirst()
                .orElse(0L);
    }

    /**
     * Reads the balance, computes, and writes. The lock makes instances take turns, and the fence
     * keeps one that was paused past the end of its lock from overwriting a deposit.
     */
    @Locked("accounts/#{#id}")
    @Transactional
    public long deposit(long id, long amount) {
        jdbc.update(
                "INSERT INTO account SELECT ?, 0, 0 WHERE NOT EXISTS"
                        + " (SELECT 1 FROM account WHERE id = ?)",
                id,
                id);
        // Before the read. This refuses a stale token, and locks the row until the commit.
        LockedGuards.raiseFenceOrThrow(jdbc, GUARD, id);
        long balance = balance(id) + amount;
        jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
        return balance;
    }
}
