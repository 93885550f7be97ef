package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashSet;
import java.util.Set;

/** A fixed number of locks for any number of keys. */
class StripedLockTest extends SimulatedClient {

    /** Programs of all versions have to agree on these. */
    @ParameterizedTest
    @CsvSource({
        "123456789, 64, accounts#38",
        "'', 64, accounts#0",
        "a, 64, accounts#3",
        "orders/42, 64, accounts#30",
        "orders/42, 7, accounts#6",
        "Zo\u00eb, 1000, accounts#378",
        "\u65e5\u672c, 64, accounts#12",
        "\ud83d\ude00, 1000, accounts#756",
        "\ud83d\ude00, 1, accounts#0",
        "123456789, 2147483647, accounts#1274296615"
    })
    void aKeyHasTheSameStripeForEver(String key, int stripes, String expected) {
        assertThat(client.striped("accounts", stripes).get(key).name()).isEqualTo(expected);
    }

    @Test
    void aStripeIsALockLikeAnyOther() {
        StripedLock accounts = client.striped("accounts", 64);
        LockGrant held = grant(accounts.get("123456789"));
        assertThat(server.isHeld("accounts#38")).isTrue();
        assertThat(held.lockName()).isEqualTo("accounts#38");
        assertThat(accounts.name()).isEqualTo("accounts");
        assertThat(accounts.stripes()).isEqualTo(64);
    }

    @Test
    void keysAreSpreadOverAllStripes() {
        StripedLock accounts = client.striped("accounts", 100);
        Set<String> names = new HashSet<>();
        for (int key = 0; key < 1_000; key++) {
            names.add(accounts.get("account-" + key).name());
        }
        assertThat(names).hasSize(100);
    }

    @Test
    void invalidNamesAndNumbersAreRefused() {
        assertThatThrownBy(() -> client.striped("accounts", 0))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> client.striped("a".repeat(509), 101))
                .isInstanceOf(LockRefusedException.class);
        assertThat(client.striped("a".repeat(509), 100)).isNotNull();
        assertThatThrownBy(() -> client.striped("", 1)).isInstanceOf(LockRefusedException.class);
    }
}
