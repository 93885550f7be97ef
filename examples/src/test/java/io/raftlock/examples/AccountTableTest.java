package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.StaleTokenException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.sql.SQLException;

/** Storage that checks the token is safe from a holder that has lost the lock unawares. */
class AccountTableTest {
    private AccountTable accounts;

    @BeforeEach
    void open() throws SQLException {
        accounts = AccountTable.inMemory();
        accounts.open("a");
    }

    @AfterEach
    void close() throws SQLException {
        accounts.close();
    }

    private void write(long balance, long token) throws SQLException {
        accounts.write("a", balance, new FencingToken(token));
    }

    @Test
    void theFirstTokenEverIsAccepted() throws SQLException {
        write(5, 1);
        assertThat(accounts.balance("a")).isEqualTo(5);
    }

    @Test
    void aHolderMayWriteAsOftenAsItLikes() throws SQLException {
        write(5, 10);
        write(6, 10);
        assertThat(accounts.balance("a")).isEqualTo(6);
    }

    @Test
    void aHolderThatWasPausedIsRefusedOnceTheNextHasRead() throws SQLException {
        long seenByEarlier = accounts.read("a", new FencingToken(10));
        long seenByLater = accounts.read("a", new FencingToken(20));
        assertThatThrownBy(() -> write(seenByEarlier + 50, 10))
                .isInstanceOf(StaleTokenException.class);
        write(seenByLater + 7, 20);
        assertThat(accounts.balance("a")).isEqualTo(7);
    }

    @Test
    void aHolderThatWasPausedIsRefusedOnceTheNextHasWritten() throws SQLException {
        write(5, 10);
        write(7, 20);
        assertThatThrownBy(() -> write(6, 10)).isInstanceOf(StaleTokenException.class);
        assertThat(accounts.balance("a")).isEqualTo(7);
        write(8, 20);
        assertThat(accounts.balance("a")).isEqualTo(8);
    }
}
