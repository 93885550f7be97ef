package io.raftlock.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockActivity;
import io.raftlock.protocol.LockActivity.Measure;
import io.raftlock.protocol.LockName;
import io.raftlock.server.history.Allowance.Verdict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;

class FamilyTest {
    private static final long NOW = 1_800_000_000_000L;

    private final BusyLocks families = new BusyLocks(Family::of);

    @ParameterizedTest
    @CsvSource({
        "nightly, nightly",
        "orders/17, orders/#",
        "orders/f81d4fae-7dec-11d0-a765-00a0c91e6bf6, orders/#",
        "mail:first.last@example.org, mail:#",
        "lock:order:17, lock:order:#",
        "lock:nightly, lock:*",
        "tenants/t7/carts/anna, tenants/#/carts/*",
        "stock_item-17-a, stock_item-#",
        "17, #",
        "k8s-node-17, k8s-node-#",
        "t17-report, #",
        "/a//, /a//"
    })
    void idsAndTheLastWordAreMasked(String name, String family) {
        assertThat(Family.of(name)).isEqualTo(family);
    }

    @ParameterizedTest
    @CsvSource({
        "nightly, orders/%1$d",
        "lock:s3-backup, lock:%2$s",
        "nightly, orders/%2$s",
        "nightly, mail/%3$s@example.org",
        "lock:nightly, lock:order:%1$d"
    })
    void aBusyFamilyTakesLittleOfTheSpaceOfANightlyJob(String job, String template) {
        Admission admission = new Admission();
        Random random = new Random(1);
        int longHolds = 0;
        for (int count = 0; count < 2_000; count++) {
            String word =
                    random.ints(8, 'a', 'z')
                            .mapToObj(Character::toString)
                            .collect(Collectors.joining());
            String name =
                    template.formatted(count, new UUID(random.nextLong(), random.nextLong()), word);
            longHolds += admission.admit(longHold(name)) == Space.LONG ? 1 : 0;
        }

        assertThat(longHolds).isBetween(720, 730);
        assertThat(admission.admit(longHold(job))).isEqualTo(Space.LONG);
    }

    private static HoldRecord longHold(String name) {
        return Holds.hold(2, name, 1, 5_000, HoldRecord.Outcome.RELEASED);
    }

    @Test
    void busyLocksLeaveRoomForARareOneOfTheirFamily() {
        Allowance allowance = new Allowance();
        for (int second = 0; second < 1_800; second++) {
            allowance.use(second % 10, 1, NOW + second * 1_000L);
        }
        long halfPast = NOW + 1_800_000;

        assertThat(allowance.use(0, 1, halfPast)).isEqualTo(Verdict.BUSY_FAMILY);
        assertThat(allowance.use(10, 1, halfPast)).isEqualTo(Verdict.ALLOWED);
        assertThat(allowance.use(0, 1, NOW + 3_600_000)).isEqualTo(Verdict.ALLOWED);
    }

    @Test
    void namesThatAreUsedOnceAddUp() {
        for (int order = 0; order < 5_000; order++) {
            grant("orders/" + order, NOW);
        }

        assertThat(families.top(name -> name.startsWith("orders/"), Measure.GRANTS, 10, NOW))
                .containsExactly(new LockActivity(new LockName("orders/#"), 5_000, 0, 0));
    }

    @Test
    void aFamilyIsHiddenUnlessAllItsLocksAreVisible() {
        grant("t1/a", NOW - 60_000);
        assertThat(families.top(name -> name.startsWith("t1/"), Measure.GRANTS, 10, NOW))
                .hasSize(1);

        grant("t2/a", NOW);
        assertThat(families.top(name -> name.startsWith("t1/"), Measure.GRANTS, 10, NOW)).isEmpty();
    }

    private void grant(String name, long atMillis) {
        AppliedEntry entry = new AppliedEntry();
        entry.grantedLocks.add(new LockName(name));
        families.count(entry, atMillis, NOW);
    }
}
