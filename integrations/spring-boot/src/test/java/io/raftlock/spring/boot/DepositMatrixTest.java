package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.spring.boot.Wallets.Wallet;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.dao.ConcurrencyFailureException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Concurrent deposits in every way of calling a locked method: none that is confirmed is lost. */
@Tag("slow")
class DepositMatrixTest {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final int CALLERS = 3;
    private static final int ROUNDS = 2;

    /** Shares no factor with the size of a dimension. */
    private static final int SAMPLE_STEP = 13;

    enum Access {
        JDBC,
        JPA,
        MYBATIS
    }

    enum Transaction {
        OWN,
        JOINED,
        AFTER_COMMIT
    }

    enum Argument {
        ID,
        /**
         * The method changes it if its transaction manages it, and otherwise loads it by its ID.
         */
        ENTITY,
        /** The method changes it in any case, and merges it. */
        MERGED_ENTITY
    }

    enum Guard {
        COLUMN,
        TABLE
    }

    enum Extra {
        NONE,
        FLUSH_AND_REFRESH,
        UNRELATED_CHANGE
    }

    record Cell(
            DatabaseServer server,
            Access access,
            boolean inView,
            Transaction transaction,
            boolean readsFirst,
            Argument argument,
            Guard guard,
            Extra extra) {

        boolean exists() {
            boolean isMerged = argument == Argument.MERGED_ENTITY;
            return (access == Access.JPA || (extra != Extra.FLUSH_AND_REFRESH && !isMerged))
                    && (!isMerged || (readsFirst && extra == Extra.NONE));
        }

        /** Only a snapshot or an entity that nothing can bring up to date is a reason. */
        boolean throwsSometimes() {
            boolean hasOldSnapshot =
                    server == DatabaseServer.MARIADB
                            && transaction == Transaction.JOINED
                            && (readsFirst || extra == Extra.UNRELATED_CHANGE);
            boolean isManaged = transaction != Transaction.OWN || inView;
            return (hasOldSnapshot && guard == Guard.TABLE)
                    || (argument == Argument.MERGED_ENTITY && !isManaged);
        }
    }

    static List<Cell> all() {
        List<Cell> cells = new ArrayList<>();
        for (DatabaseServer server : DatabaseServer.values()) {
            for (Access access : Access.values()) {
                for (Transaction transaction : Transaction.values()) {
                    for (Argument argument : Argument.values()) {
                        for (Extra extra : Extra.values()) {
                            for (int bits = 0; bits < 8; bits++) {
                                cells.add(
                                        new Cell(
                                                server,
                                                access,
                                                (bits & 1) != 0,
                                                transaction,
                                                (bits & 2) != 0,
                                                argument,
                                                Guard.values()[bits / 4],
                                                extra));
                            }
                        }
                    }
                }
            }
        }
        return cells.stream().filter(Cell::exists).toList();
    }

    static Stream<Cell> sample() {
        List<Cell> all = all();
        return IntStream.range(0, all.size()).filter(i -> i % SAMPLE_STEP == 0).mapToObj(all::get);
    }

    @AfterAll
    static void stop() {
        Wallets.stopAll();
    }

    @ParameterizedTest
    @MethodSource("sample")
    void theBalanceEqualsTheConfirmedDeposits(Cell cell) {
        Wallets app = Wallets.on(cell.server());
        Queue<RuntimeException> refusals = new ConcurrentLinkedQueue<>();
        AtomicInteger confirmed = new AtomicInteger();

        for (int round = 0; round < ROUNDS; round++) {
            CountDownLatch haveRead = new CountDownLatch(CALLERS);
            List<CompletableFuture<Void>> callers = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                Caller caller = new Caller(app, cell, 2 + i, haveRead);
                callers.add(
                        Wallets.inThread(
                                () -> {
                                    try {
                                        caller.request();
                                        confirmed.incrementAndGet();
                                    } catch (ConcurrencyFailureException refusal) {
                                        refusals.add(refusal);
                                    }
                                }));
            }
            callers.forEach(caller -> assertThat(caller).succeedsWithin(BOUND));
        }

        assertThat(app.balance()).isEqualTo(confirmed.get());
        assertThat(!refusals.isEmpty()).as("%s", refusals).isEqualTo(cell.throwsSometimes());
        if (cell.extra() == Extra.UNRELATED_CHANGE) {
            assertThat(app.number("SELECT SUM(balance) FROM wallet WHERE id > 1"))
                    .isEqualTo(confirmed.get());
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("all")
    void theBalanceEqualsTheConfirmedDepositsInEveryCell(Cell cell) {
        theBalanceEqualsTheConfirmedDeposits(cell);
    }

    /** Prints the median time of a call in a request that has read few entities, or many. */
    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void aLargeContextIsBroughtUpToDate(DatabaseServer server) {
        Wallets app = Wallets.on(server);
        app.inTransaction(
                () ->
                        app.jdbc.batchUpdate(
                                "INSERT INTO wallet (id, balance) VALUES (?, 0)",
                                LongStream.rangeClosed(5, 10_000)
                                        .mapToObj(id -> new Object[] {id})
                                        .toList()));
        int calls = 31;
        for (int count : List.of(10_000, 100, 1, 0)) {
            long[] nanos = new long[calls];
            app.inView(
                    () -> {
                        app.entities
                                .createQuery("FROM wallet WHERE id <= " + count, Wallet.class)
                                .getResultList();
                        for (int i = 0; i < calls; i++) {
                            app.elsewhere("UPDATE wallet SET balance = balance + 1 WHERE id = 1");
                            long start = System.nanoTime();
                            app.locked.run(
                                    () -> {
                                        app.raiseFence();
                                        app.wallet(1).deposit(1);
                                    });
                            nanos[i] = System.nanoTime() - start;
                            if (count == 0) {
                                app.entities.clear();
                            }
                        }
                    });
            Arrays.sort(nanos);
            System.out.printf("%s, %d entities: %.1f ms%n", server, count, nanos[calls / 2] / 1e6);
        }

        assertThat(app.balance()).isEqualTo(4L * 2 * calls);
    }

    /** One request. All callers of a round have done their reads before the first gets the lock. */
    private record Caller(Wallets app, Cell cell, long ownWallet, CountDownLatch haveRead) {
        void request() {
            if (cell.inView()) {
                app.inView(this::call);
            } else {
                call();
            }
        }

        private void call() {
            switch (cell.transaction()) {
                case OWN -> deposit(prepare());
                case JOINED -> app.inTransaction(() -> deposit(prepare()));
                case AFTER_COMMIT ->
                        app.inTransaction(
                                () -> {
                                    Wallet wallet = prepare();
                                    Wallets.afterCommit(() -> deposit(wallet));
                                });
            }
        }

        private Wallet prepare() {
            if (cell.extra() == Extra.UNRELATED_CHANGE) {
                Runnable change = () -> app.wallet(ownWallet).deposit(1);
                if (cell.transaction() == Transaction.OWN && !cell.inView()) {
                    app.inTransaction(change);
                } else {
                    change.run();
                }
            }
            Wallet wallet = cell.readsFirst() ? read() : unread();
            haveRead.countDown();
            try {
                assertThat(haveRead.await(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
            return wallet;
        }

        private Wallet read() {
            return switch (cell.access()) {
                case JDBC -> withBalance(app.balance());
                case JPA -> app.wallet(1);
                case MYBATIS -> app.mapper.find();
            };
        }

        private Wallet unread() {
            return cell.access() == Access.JPA && cell.argument() == Argument.ENTITY
                    ? app.entities.getReference(Wallet.class, 1L)
                    : withBalance(0);
        }

        private static Wallet withBalance(long balance) {
            Wallet wallet = new Wallet();
            wallet.id = 1;
            wallet.balance = balance;
            return wallet;
        }

        private void deposit(Wallet wallet) {
            app.locked.runWith(
                    cell.argument() == Argument.ID ? 1L : wallet,
                    () -> {
                        switch (cell.guard()) {
                            case COLUMN -> app.raiseFence();
                            case TABLE -> LockedGuards.check(app.jdbc, Wallets.TABLE);
                        }
                        switch (cell.access()) {
                            case JDBC -> app.depositWithJdbc(1);
                            case JPA -> depositWithJpa(wallet);
                            case MYBATIS -> app.mapper.setBalance(app.mapper.find().balance + 1);
                        }
                    });
        }

        private void depositWithJpa(Wallet given) {
            Wallet wallet =
                    switch (cell.argument()) {
                        case ID -> app.wallet(1);
                        case ENTITY -> app.entities.contains(given) ? given : app.wallet(1);
                        case MERGED_ENTITY -> given;
                    };
            if (cell.extra() == Extra.FLUSH_AND_REFRESH) {
                app.entities.flush();
                app.entities.refresh(wallet);
            }
            wallet.deposit(1);
            if (cell.argument() == Argument.MERGED_ENTITY) {
                app.entities.merge(wallet);
            }
        }
    }
}
