package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.Mockito.mock;

import io.raftlock.spring.boot.Wallets.Address;
import io.raftlock.spring.boot.Wallets.Basket;
import io.raftlock.spring.boot.Wallets.Item;
import io.raftlock.spring.boot.Wallets.Wallet;
import io.raftlock.spring.boot.Wallets.Wishes;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;

import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Entities that a caller has read before the lock, and that another holder has changed since. */
@Tag("slow")
class StaleEntitiesTest {
    private static final String DEPOSIT = "UPDATE wallet SET balance = balance + 50 WHERE id = 1";
    private static final String NEW_TOTAL =
            "UPDATE basket SET total = total + 50, version = version + 1 WHERE id = 1";

    private final Wallets app = Wallets.on(DatabaseServer.POSTGRESQL);

    @AfterAll
    static void stop() {
        Wallets.stopAll();
    }

    private static void assertRefused(Runnable call, String reason) {
        assertThatThrownBy(call::run)
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContaining("@Locked")
                .hasMessageContaining(reason);
    }

    @Test
    void aQueryAndAProxyGiveCurrentDataWithoutAGuard() {
        app.inView(
                () -> {
                    Wallet loaded = app.entities.getReference(Wallet.class, 1L);
                    Hibernate.initialize(loaded);
                    Wallet lazy = app.entities.getReference(Wallet.class, 2L);
                    app.elsewhere(DEPOSIT);
                    app.locked.run(
                            () -> {
                                loaded.deposit(1);
                                app.entities
                                        .createQuery("FROM wallet WHERE id = 1", Wallet.class)
                                        .getSingleResult()
                                        .deposit(2);
                            });
                    assertThat(Hibernate.isInitialized(lazy)).isFalse();
                });

        assertThat(app.balance()).isEqualTo(53);
    }

    @Test
    void whatAnEarlierHolderCommitsBeforeTheFenceIsSeen() {
        app.inView(
                () -> {
                    Wallet wallet = app.wallet(1);
                    app.locked.run(
                            () -> {
                                app.elsewhere(DEPOSIT);
                                app.raiseFence();
                                wallet.deposit(1);
                            });
                });

        assertThat(app.balance()).isEqualTo(51);
    }

    @Test
    void everyKindOfAttributeIsUpdatedWithoutBeingWrittenAgain() {
        app.elsewhere("UPDATE basket SET city = 'Oslo', wishes = 'old', payer_id = 1");
        app.inView(
                () -> {
                    app.basket(1);
                    app.elsewhere(
                            NEW_TOTAL,
                            "UPDATE basket SET city = 'Rome', wishes = 'new', payer_id = 2");
                    app.locked.runBare(
                            () -> {
                                Basket basket = app.basket(1);
                                assertThat(basket.totalAtLoad).isEqualTo(50);
                                assertThat(basket.version).isOne();
                                assertThat(basket.address.city).isEqualTo("Rome");
                                assertThat(basket.wishes.text).isEqualTo("new");
                                assertThat(basket.payer).isSameAs(app.wallet(2));
                                basket.wishes = null;
                                basket.total++;
                                app.inTransaction(() -> {});
                            });
                });

        assertThat(app.number("SELECT total FROM basket WHERE id = 1 AND version = 2"))
                .isEqualTo(51);
    }

    @Test
    void aLargeObjectIsReadWithoutATransactionToo() {
        app.inTransaction(() -> app.basket(1).terms = "long");
        app.inView(
                () -> {
                    app.inTransaction(() -> app.basket(1));
                    app.locked.runBare(() -> assertThat(app.basket(1).terms).isEqualTo("long"));
                });
    }

    @Test
    void aLoadedCollectionIsUpdatedInPlaceAndAMovedElementIsNoOrphan() {
        app.inTransaction(
                () -> {
                    Basket basket = app.basket(1);
                    List<Item> items = basket.items;
                    assertThat(items).hasSize(2);
                    assertThat(basket.tags).isEmpty();
                    app.elsewhere(
                            "INSERT INTO item (id, amount, basket_id) VALUES (3, 0, 1), (4, 0, 1)",
                            "DELETE FROM item WHERE id = 1",
                            "INSERT INTO basket_tags VALUES (1, 'theirs')");
                    app.locked.run(
                            () -> {
                                assertThat(items).extracting(i -> i.id).containsOnly(2L, 3L, 4L);
                                app.elsewhere("UPDATE item SET basket_id = 2 WHERE id = 3");
                                app.raiseFence();
                                assertThat(items).extracting(i -> i.id).containsOnly(2L, 4L);
                                items.removeIf(item -> item.id == 2);
                                items.get(0).amount = 7;
                                basket.tags.add("mine");
                            });
                });

        assertThat(app.jdbc.queryForList("SELECT id + amount FROM item", Long.class))
                .containsOnly(3L, 11L);
        assertThat(app.number("SELECT COUNT(*) FROM basket_tags")).isEqualTo(2);
    }

    @Test
    void theCallersChangesSurviveInTheSameEntityAndWhereARefreshWouldCascade() {
        app.inTransaction(
                () -> {
                    app.wallet(1).label = "mine";
                    Basket basket = app.basket(1);
                    basket.items.get(0).amount = 7;
                    Item added = new Item();
                    added.id = 3;
                    added.basket = basket;
                    basket.items.add(added);
                    app.elsewhere(DEPOSIT, NEW_TOTAL);
                    app.locked.run(
                            () -> {
                                app.wallet(1).deposit(1);
                                app.basket(1).total++;
                            });
                });

        assertThat(app.number("SELECT balance FROM wallet WHERE label = 'mine'")).isEqualTo(51);
        assertThat(app.number("SELECT total FROM basket WHERE id = 1")).isEqualTo(51);
        assertThat(app.number("SELECT SUM(amount) + COUNT(*) FROM item")).isEqualTo(10);
    }

    @Test
    void whatTheCallerHasAddedAndRemovedIsMergedWithTheCurrentChildren() {
        app.inView(
                () -> {
                    Basket basket = app.basket(1);
                    basket.items.removeIf(item -> item.id == 1);
                    Item added = new Item();
                    added.id = 3;
                    added.basket = basket;
                    basket.items.add(added);
                    app.elsewhere("INSERT INTO item (id, amount, basket_id) VALUES (4, 0, 1)");
                    app.locked.run(
                            () ->
                                    assertThat(basket.items)
                                            .extracting(i -> i.id)
                                            .containsExactlyInAnyOrder(2L, 3L, 4L));
                });

        assertThat(app.jdbc.queryForList("SELECT id FROM item", Long.class))
                .containsOnly(2L, 3L, 4L);
    }

    @Test
    void aChangeFromBeforeTheLockIsKeptIfTheRowIsStillTheSame() {
        app.inTransaction(
                () -> {
                    app.wallet(1).deposit(5);
                    app.locked.run(() -> app.wallet(1).deposit(1));
                });

        assertThat(app.balance()).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConflictRollsBackEvenIfItIsFlushedAndTheCallerIgnoresIt(boolean flushes) {
        Runnable body =
                () -> {
                    app.wallet(1).deposit(1);
                    if (flushes) {
                        app.entities.flush();
                    }
                };
        Runnable caller =
                () -> {
                    app.wallet(1).deposit(5);
                    app.elsewhere(DEPOSIT);
                    assertRefused(() -> app.locked.runBare(body), "\"balance\"");
                };

        assertThat(catchThrowable(() -> app.inTransaction(caller)))
                .isInstanceOf(RuntimeException.class);

        assertThat(app.balance()).isEqualTo(50);
    }

    @Test
    void aConflictStopsATransactionThatTheBodyBegins() {
        app.inView(
                () -> {
                    app.wallet(1).deposit(5);
                    app.elsewhere(DEPOSIT);
                    assertRefused(
                            () ->
                                    app.locked.runBare(
                                            () ->
                                                    app.inTransaction(
                                                            () -> app.wallet(1).deposit(1))),
                            "unsaved changes");
                });

        assertThat(app.balance()).isEqualTo(50);
    }

    @Test
    void aConflictInACollectionIsRefusedOnlyIfTheMethodChangesIt() {
        for (boolean changes : List.of(false, true)) {
            Runnable caller =
                    () -> {
                        Basket basket = app.basket(1);
                        basket.tags.add("caller " + changes);
                        app.elsewhere(
                                "INSERT INTO basket_tags VALUES (1, 'theirs %s')"
                                        .formatted(changes));
                        app.locked.run(
                                () -> {
                                    app.entities.flush();
                                    if (changes) {
                                        basket.tags.add("method");
                                    }
                                });
                    };
            if (changes) {
                assertRefused(() -> app.inTransaction(caller), "\"tags\"");
            } else {
                app.inTransaction(caller);
            }
        }

        assertThat(app.number("SELECT COUNT(*) FROM basket_tags")).isEqualTo(3);
    }

    @Test
    void theCallersChangeToAVersionedEntityStillFailsIfTheVersionHasChanged() {
        Runnable caller =
                () -> {
                    app.basket(1).payer = app.wallet(2);
                    app.elsewhere(NEW_TOTAL);
                    app.locked.run(() -> {});
                };

        assertThatThrownBy(() -> app.inTransaction(caller))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(app.number("SELECT total FROM basket WHERE id = 1")).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"after an idle call", "after a reading call", "in the call"})
    void aValueThatTheCallerHasComputedFromAnOldVersionIsNotSaved(String when) {
        Runnable request =
                () -> {
                    Basket basket = app.basket(1);
                    long total = basket.total + 1;
                    app.elsewhere(NEW_TOTAL);
                    switch (when) {
                        case "after an idle call" -> app.locked.runBare(() -> {});
                        case "after a reading call" ->
                                app.locked.run(() -> assertThat(app.basket(1).total).isEqualTo(50));
                        default -> app.locked.run(() -> basket.total = total);
                    }
                    app.inTransaction(() -> basket.total = total);
                };

        assertThatThrownBy(() -> app.inView(request))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(app.number("SELECT total FROM basket WHERE id = 1")).isEqualTo(50);
    }

    @Test
    void aLaterCallGetsTheCurrentVersionAgain() {
        app.inTransaction(
                () -> {
                    app.basket(1);
                    app.elsewhere(NEW_TOTAL);
                    app.locked.runUnderOtherLock(() -> {});
                    app.locked.run(() -> app.basket(1).total++);
                    app.locked.run(() -> app.basket(1).total++);
                });

        assertThat(app.number("SELECT total FROM basket WHERE id = 1")).isEqualTo(52);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCallersLaterChangeToADeletedEntityFails(boolean isCreatedAgain) {
        app.inView(
                () -> {
                    Wallet wallet = app.wallet(1);
                    app.elsewhere("DELETE FROM wallet WHERE id = 1");
                    app.locked.run(
                            () -> {
                                if (isCreatedAgain) {
                                    Wallet created = new Wallet();
                                    created.id = 1;
                                    app.entities.persist(created);
                                }
                            });
                    app.inTransaction(() -> {});

                    assertThatThrownBy(() -> app.inTransaction(() -> wallet.deposit(1)))
                            .isInstanceOf(ConcurrencyFailureException.class);
                });
    }

    @Test
    void anEntityThatHasLeftItsDeletedOwnerStaysManaged() {
        app.inView(
                () -> {
                    Item item = app.basket(1).items.get(0);
                    app.elsewhere(
                            "UPDATE item SET basket_id = 2", "DELETE FROM basket WHERE id = 1");
                    app.locked.run(() -> item.amount++);
                    app.inTransaction(() -> item.amount++);
                });

        assertThat(app.number("SELECT SUM(amount) FROM item WHERE basket_id = 2")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLoopOverACollectionSurvivesItsUpdate(boolean isInMethod) {
        List<Integer> sizes = new ArrayList<>();
        Runnable loop =
                () -> {
                    List<Item> items = app.basket(1).items;
                    for (Item item : items) {
                        app.elsewhere(
                                "INSERT INTO item (id, amount, basket_id) VALUES (%d, 0, 1)"
                                        .formatted(item.id + 2));
                        app.locked.run(
                                () -> {
                                    app.raiseFence();
                                    sizes.add(items.size());
                                    item.amount++;
                                });
                    }
                };

        app.inView(
                () -> {
                    app.basket(1);
                    if (isInMethod) {
                        app.locked.run(loop);
                    } else {
                        loop.run();
                    }
                });

        assertThat(sizes).containsExactly(3, 4);
        assertThat(app.jdbc.queryForList("SELECT amount FROM item ORDER BY id", Long.class))
                .containsExactly(1L, 1L, 0L, 0L);
    }

    @Test
    void aLoopByIndexSkipsNothingAndTheCallerCanStillChangeTheCollection() {
        app.inView(
                () -> {
                    List<Item> items = app.basket(1).items;
                    List<Item> before = List.copyOf(items);
                    List<Item> visited = new ArrayList<>();
                    for (int i = 0; i < items.size(); i++) {
                        visited.add(items.get(i));
                        app.elsewhere("DELETE FROM item WHERE id = " + before.get(0).id);
                        app.locked.run(() -> assertThat(items).hasSize(1));
                    }
                    assertThat(visited).isEqualTo(before);
                    app.inTransaction(() -> items.remove(1));
                });

        assertThat(app.number("SELECT COUNT(*) FROM item")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wishes", "addresses", "items"})
    void aChangeThroughAReplacedObjectIsRefused(String attribute) {
        app.elsewhere(
                "UPDATE basket SET wishes = 'old'",
                "INSERT INTO wallet_addresses (wallet_id, city) VALUES (1, 'Oslo')");
        app.inView(
                () -> {
                    Wishes wishes = app.basket(1).wishes;
                    Address address = app.wallet(1).addresses.get(0);
                    Iterator<Item> items = app.basket(1).items.iterator();
                    items.next();
                    app.elsewhere(
                            "UPDATE basket SET wishes = 'new'",
                            "UPDATE wallet_addresses SET city = 'Rome'",
                            "INSERT INTO item (id, amount, basket_id) VALUES (3, 0, 1)");
                    Runnable body =
                            switch (attribute) {
                                case "wishes" -> () -> wishes.text = "mine";
                                case "addresses" -> () -> address.city = "mine";
                                default -> items::remove;
                            };

                    assertRefused(() -> app.locked.run(body), '"' + attribute + '"');
                });
    }

    @Test
    void theCallersLaterChangeThroughAReplacedObjectIsRefused() {
        app.elsewhere("UPDATE basket SET wishes = 'old'");
        app.inView(
                () -> {
                    Wishes wishes = app.basket(1).wishes;
                    app.elsewhere("UPDATE basket SET wishes = 'new'");
                    app.locked.runBare(() -> {});

                    assertRefused(
                            () -> app.inTransaction(() -> wishes.text = "mine"), "\"wishes\"");
                });
    }

    @Test
    void aDeletedEntityIsNotFoundAndCanBeCreatedAgain() {
        app.inView(
                () -> {
                    app.wallet(1);
                    app.elsewhere("DELETE FROM wallet WHERE id = 1");
                    app.locked.run(
                            () -> {
                                assertThat(app.wallet(1)).isNull();
                                Wallet created = new Wallet();
                                created.id = 1;
                                created.balance = 7;
                                app.entities.persist(created);
                            });
                });

        assertThat(app.balance()).isEqualTo(7);
    }

    @Test
    void aChangeToADeletedEntityIsRefusedWhoeverHasMadeIt() {
        app.inView(
                () -> {
                    Wallet wallet = app.wallet(1);
                    app.elsewhere("DELETE FROM wallet WHERE id = 1");
                    assertRefused(() -> app.locked.run(() -> wallet.deposit(1)), "deleted");

                    app.wallet(2).deposit(1);
                    app.elsewhere("DELETE FROM wallet WHERE id = 2");
                    assertRefused(() -> app.locked.run(() -> {}), "deleted");
                });
    }

    @Test
    void aReadOnlyEntityIsCurrentAndMustNotBeChanged() {
        app.inView(
                () -> {
                    Basket basket = app.basket(1);
                    app.entities.unwrap(Session.class).setReadOnly(basket, true);
                    app.elsewhere(NEW_TOTAL);
                    app.locked.run(
                            () -> {
                                assertThat(basket.total).isEqualTo(50);
                                app.elsewhere(NEW_TOTAL);
                                app.locked.runUnderOtherLock(
                                        () -> assertThat(basket.total).isEqualTo(100));
                            });
                    assertRefused(() -> app.locked.run(() -> basket.total++), "read-only");
                });
    }

    @Test
    void aNestedCallKeepsTheChangesOfTheOuterOneAndSeesThoseUnderItsOwnLock() {
        app.locked.run(
                () -> {
                    app.wallet(2).deposit(1);
                    Wallet wallet = app.wallet(1);
                    app.locked.run(() -> app.wallet(2).deposit(1));
                    app.elsewhere(DEPOSIT);
                    app.locked.runUnderOtherLock(() -> wallet.deposit(1));
                });

        assertThat(app.number("SELECT SUM(balance) FROM wallet")).isEqualTo(53);
    }

    @Test
    void anEntityOfASuspendedTransactionMustNotBeChanged() {
        Runnable caller =
                () -> {
                    Wallet wallet = app.wallet(1);
                    assertRefused(
                            () -> app.locked.runApart(() -> wallet.deposit(1)),
                            "caller's transaction");
                };

        assertThat(catchThrowable(() -> app.inTransaction(caller)))
                .isInstanceOf(RuntimeException.class);

        assertThat(app.balance()).isZero();
    }

    @Test
    void aDetachedArgumentMustBeCurrentAndBeSaved() {
        Wallet forgotten = app.wallet(1);
        assertRefused(
                () -> app.locked.runWith(List.of(forgotten), () -> forgotten.deposit(1)),
                "has not saved");

        Wallet current = app.wallet(1);
        Wallet stale = app.wallet(1);
        app.locked.runWith(current, () -> depositAndMerge(current));
        assertRefused(
                () -> app.locked.runWith(stale, () -> depositAndMerge(stale)),
                "differed from its row");

        assertThat(app.balance()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"optional", "record", "entity", "lambda"})
    void aStaleEntityIsFoundInsideAnArgument(String holder) {
        record Command(List<Wallet> wallets) {}
        Wallet stale = app.wallet(1);
        Basket basket = app.basket(1);
        basket.payer = stale;
        Object argument =
                switch (holder) {
                    case "optional" -> Optional.of(stale);
                    case "record" -> new Command(List.of(stale));
                    case "entity" -> basket;
                    default -> (Supplier<Wallet>) () -> stale;
                };
        Wallet[] hidden = {stale};
        app.elsewhere(DEPOSIT);

        assertRefused(
                () -> app.locked.runWith(argument, () -> depositAndMerge(hidden[0])),
                "differed from its row");

        assertThat(app.balance()).isEqualTo(50);
    }

    @Test
    void aNewArgumentAndAnEditedOneWithTheCurrentVersionAreSaved() {
        Wallet created = new Wallet();
        created.id = 5;
        app.locked.runWith(created, () -> depositAndMerge(created));
        Basket edited = app.basket(1);
        edited.total = 5;
        app.locked.runWith(
                edited,
                () -> {
                    edited.total++;
                    app.entities.merge(edited);
                });

        assertThat(app.number("SELECT balance FROM wallet WHERE id = 5")).isOne();
        assertThat(app.number("SELECT total FROM basket WHERE id = 1")).isEqualTo(6);
    }

    private void depositAndMerge(Wallet wallet) {
        wallet.deposit(1);
        app.entities.merge(wallet);
    }

    @Test
    void theContextOfEveryFactoryIsUpdated() {
        var bean = Wallets.factoryOf(app.jdbc.getDataSource(), "none");
        bean.afterPropertiesSet();
        try (EntityManagerFactory second = bean.getObject()) {
            EntityManager others = SharedEntityManagerCreator.createSharedEntityManager(second);
            Runnable request =
                    () -> {
                        List<Wallet> both = List.of(app.wallet(1), others.find(Wallet.class, 1L));
                        app.elsewhere(DEPOSIT);
                        app.locked.runWith(
                                both, () -> assertThat(both).allMatch(w -> w.balance == 50));
                    };

            app.inView(() -> Wallets.inViewOf(second, request));
        }
    }

    @Test
    void theContextOfAnotherProviderIsRefused() {
        Object factory = new Object();
        TransactionSynchronizationManager.bindResource(
                factory, new EntityManagerHolder(mock(EntityManager.class)));
        try {
            assertThatThrownBy(() -> app.locked.runBare(() -> {}))
                    .hasMessageContaining("only Hibernate");
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"read before", "read in the method", "flushed", "queried", "removed"})
    void aRowThatIsNewerThanTheSnapshotIsNotOverwritten(String how) {
        Wallets maria = Wallets.on(DatabaseServer.MARIADB);
        Runnable body =
                () -> {
                    maria.wallet(1).deposit(1);
                    switch (how) {
                        case "flushed" -> maria.entities.flush();
                        case "queried" ->
                                maria.entities
                                        .createQuery("FROM wallet", Wallet.class)
                                        .getResultList();
                        case "removed" -> maria.entities.remove(maria.wallet(1));
                        default -> {}
                    }
                };
        Runnable caller =
                () -> {
                    maria.wallet(how.equals("read in the method") ? 2 : 1);
                    maria.elsewhere(DEPOSIT);
                    maria.locked.run(body);
                };

        assertRefused(() -> maria.inTransaction(caller), "snapshot");

        assertThat(maria.balance()).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCollectionThatIsNewerThanTheSnapshotIsNotOverwritten(boolean isNewer) {
        Wallets maria = Wallets.on(DatabaseServer.MARIADB);
        maria.elsewhere("INSERT INTO wallet_addresses (wallet_id, city) VALUES (1, 'Oslo')");
        Runnable caller =
                () -> {
                    assertThat(maria.wallet(1).addresses).hasSize(1);
                    if (isNewer) {
                        maria.elsewhere("UPDATE wallet_addresses SET city = 'Rome'");
                    }
                    maria.locked.run(
                            () -> {
                                maria.wallet(1).deposit(1);
                                maria.entities.flush();
                                maria.wallet(1).addresses.get(0).city += "!";
                                maria.wallet(2).addresses.add(maria.wallet(1).addresses.get(0));
                            });
                };

        if (isNewer) {
            assertRefused(() -> maria.inTransaction(caller), "snapshot");
        } else {
            maria.inTransaction(caller);
        }

        assertThat(maria.jdbc.queryForList("SELECT city FROM wallet_addresses", String.class))
                .containsOnly(isNewer ? "Rome" : "Oslo!");
    }

    @Test
    void anOldSnapshotIsHarmlessIfTheChangedRowsAreCurrent() {
        Wallets maria = Wallets.on(DatabaseServer.MARIADB);
        maria.inTransaction(
                () -> {
                    Wallet unchanged = maria.wallet(2);
                    maria.elsewhere(DEPOSIT, "INSERT INTO basket_tags VALUES (1, 'theirs')");
                    Wallet lockedRow =
                            maria.entities.find(Wallet.class, 1L, LockModeType.PESSIMISTIC_WRITE);
                    maria.locked.run(
                            () -> {
                                unchanged.deposit(1);
                                lockedRow.deposit(1);
                                maria.basket(1).items.get(0).amount++;
                                maria.basket(1).tags.add("mine");
                            });
                });

        assertThat(maria.number("SELECT SUM(balance) FROM wallet")).isEqualTo(52);
        assertThat(maria.number("SELECT COUNT(*) FROM basket_tags")).isEqualTo(2);
    }
}
