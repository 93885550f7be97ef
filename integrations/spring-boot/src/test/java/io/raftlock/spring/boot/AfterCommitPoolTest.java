package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.spring.boot.DatabaseServer.Schema;
import io.raftlock.spring.boot.Wallets.Basket;
import io.raftlock.spring.boot.Wallets.Methods;
import io.raftlock.spring.boot.Wallets.Wallet;
import io.raftlock.spring.boot.Wallets.WalletMapper;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import javax.sql.DataSource;

/** A locked call from the last callbacks of a transaction needs no second connection. */
@Tag("slow")
class AfterCommitPoolTest {
    private final AnnotationConfigApplicationContext context =
            new AnnotationConfigApplicationContext();
    private Setup setup;
    private Methods locked;
    private JdbcTemplate jdbc;
    private WalletMapper mapper;
    private EntityManagerFactory factory;
    private EntityManager entities;
    private TransactionTemplate caller;

    enum Setup {
        JDBC,
        JPA,
        JPA_IN_VIEW
    }

    @EnableTransactionManagement
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    static class Application {}

    @AfterEach
    void stop() {
        context.close();
    }

    @ParameterizedTest
    @EnumSource
    void eachCallCommitsOrRollsBackOnItsOwn(Setup setup) throws Exception {
        start(setup, 1);
        List<Runnable> deposits = new ArrayList<>();
        deposits.add(this::depositWithJdbc);
        deposits.add(() -> mapper.setBalance(mapper.find().balance + 1));
        if (setup != Setup.JDBC) {
            deposits.add(() -> wallet().deposit(1));
        }

        for (String ending : List.of("commit", "read-only", "serializable", "rollback")) {
            caller.setReadOnly(ending.equals("read-only"));
            caller.setIsolationLevel(
                    ending.equals("serializable")
                            ? TransactionDefinition.ISOLATION_SERIALIZABLE
                            : TransactionDefinition.ISOLATION_DEFAULT);
            for (Runnable deposit : deposits) {
                long before = balance();
                Runnable callback = () -> depositThreeTimes(deposit);
                request(
                        () -> {
                            mapper.find();
                            if (setup != Setup.JDBC) {
                                wallet();
                            }
                            Wallets.afterCommit(callback);
                            if (ending.equals("rollback")) {
                                deposit.run();
                            }
                        },
                        ending.equals("rollback"),
                        callback);

                assertThat(balance() - before)
                        .as(ending)
                        .isEqualTo(ending.equals("rollback") ? 3 : 6);
            }
        }
    }

    private void depositThreeTimes(Runnable deposit) {
        long before = balance();
        locked.run(deposit);
        Runnable fails =
                () -> {
                    deposit.run();
                    assertThat(jdbc.execute(Connection::getTransactionIsolation))
                            .isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
                    throw new ArithmeticException();
                };
        assertThatThrownBy(() -> locked.run(fails)).isInstanceOf(ArithmeticException.class);
        locked.runApart(deposit);
        locked.runBare(() -> locked.runForAMinute(deposit));
        assertThat(balance()).isEqualTo(before + 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"JPA", "JPA_IN_VIEW"})
    void theCallersEntityIsSavedOrTheCallIsRefused(Setup setup) throws Exception {
        start(setup, 1);

        afterReading(
                wallet -> {
                    jdbc.update("UPDATE wallet SET balance = 10");
                    locked.runApart(
                            () -> {
                                wallet.deposit(1);
                                entities.merge(wallet);
                            });
                    assertThatThrownBy(() -> locked.runBare(() -> wallet.deposit(100)))
                            .isInstanceOf(ConcurrencyFailureException.class)
                            .hasMessageContaining("has not saved");
                });
        afterReading(
                wallet -> {
                    wallet.label = "set after the commit";
                    locked.run(() -> wallet().deposit(1));
                });

        assertThat(balance()).isEqualTo(12);
        assertThat(jdbc.queryForObject("SELECT label FROM wallet", String.class)).isNull();
    }

    @Test
    void anOutdatedEntityThatTheCallLeavesAloneIsNoObstacle() throws Exception {
        start(Setup.JPA, 1);
        jdbc.update("INSERT INTO basket (id, version, total) VALUES (1, 0, 0)");

        request(
                () -> {
                    Basket basket = entities.find(Basket.class, 1L);
                    assertThat(basket.items).isEmpty();
                    assertThat(basket.tags).isEmpty();
                },
                false,
                () -> {
                    jdbc.batchUpdate(
                            "UPDATE basket SET version = 1, total = 5",
                            "INSERT INTO item (id, amount, basket_id) VALUES (1, 5, 1)",
                            "INSERT INTO basket_tags VALUES (1, 'new')");
                    locked.run(() -> wallet().deposit(1));
                    locked.run(() -> entities.find(Basket.class, 1L).total++);
                });

        assertThat(balance()).isEqualTo(1);
        assertThat(jdbc.queryForObject("SELECT total FROM basket", Long.class)).isEqualTo(6);
        assertThat(jdbc.queryForList("SELECT id FROM item")).hasSize(1);
    }

    @Test
    void aJpaTransactionCanFollowAJdbcTransaction() throws Exception {
        context.registerBean(
                "plain",
                JdbcTransactionManager.class,
                () -> new JdbcTransactionManager(jdbc.getDataSource()));
        start(Setup.JPA, 2);
        caller = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));

        request(() -> {}, false, () -> locked.run(() -> wallet().deposit(1)));

        assertThat(balance()).isEqualTo(1);
    }

    @Test
    void aRoutingDataSourceChoosesAgain() throws Exception {
        start(Setup.JDBC, 2);
        AtomicInteger choices = new AtomicInteger();
        var routing =
                new AbstractRoutingDataSource() {
                    @Override
                    protected Object determineCurrentLookupKey() {
                        return choices.incrementAndGet();
                    }
                };
        routing.setTargetDataSources(Map.of());
        routing.setDefaultTargetDataSource(jdbc.getDataSource());
        routing.afterPropertiesSet();
        context.getBean(JdbcTransactionManager.class).setDataSource(routing);

        request(() -> {}, false, () -> locked.run(() -> {}));

        assertThat(choices).hasValue(2);
    }

    private void afterReading(Consumer<Wallet> listener) {
        Wallet[] read = new Wallet[1];
        request(() -> read[0] = wallet(), false, () -> listener.accept(read[0]));
    }

    /** Throws what the listener has thrown; Spring would only log it. */
    private void request(Runnable work, boolean rollsBack, Runnable listener) {
        Throwable[] failure = {new AssertionError("the listener has not run")};
        TransactionSynchronization callback =
                new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        failure[0] = catchThrowable(listener::run);
                    }
                };
        Runnable transaction =
                () ->
                        caller.executeWithoutResult(
                                status -> {
                                    TransactionSynchronizationManager.registerSynchronization(
                                            callback);
                                    work.run();
                                    if (rollsBack) {
                                        status.setRollbackOnly();
                                    }
                                });
        if (setup == Setup.JPA_IN_VIEW) {
            Wallets.inViewOf(factory, transaction);
        } else {
            transaction.run();
        }
        assertThat(failure[0]).isNull();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    private void start(Setup setup, int connections) throws Exception {
        this.setup = setup;
        Schema schema = DatabaseServer.POSTGRESQL.createSchema();
        DataSource pool = DataSourceBuilder.create().build();
        new BeanWrapperImpl(pool)
                .setPropertyValues(
                        Map.of(
                                "dataSource",
                                schema.dataSource(),
                                "maximumPoolSize",
                                connections,
                                "connectionTimeout",
                                5000));
        jdbc = new JdbcTemplate(pool);
        mapper = new Wallets.Application().mapper(pool);
        var jpa = Wallets.factoryOf(pool, "create");
        jpa.afterPropertiesSet();
        factory = jpa.getObject();
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        PlatformTransactionManager manager =
                setup == Setup.JDBC
                        ? new JdbcTransactionManager(pool)
                        : new JpaTransactionManager(factory);
        caller = new TransactionTemplate(manager);
        TestPropertyValues.of(TestNode.property()).applyTo(context);
        context.registerBean(Schema.class, () -> schema);
        context.registerBean(DataSource.class, () -> pool);
        context.registerBean(EntityManagerFactory.class, () -> factory);
        context.registerBean(
                PlatformTransactionManager.class, () -> manager, bean -> bean.setPrimary(true));
        context.register(Application.class, Methods.class);
        context.refresh();
        locked = context.getBean(Methods.class);
        jdbc.update("INSERT INTO wallet (id, balance) VALUES (1, 0)");
    }

    private Wallet wallet() {
        return entities.find(Wallet.class, 1L);
    }

    private long balance() {
        return jdbc.queryForObject("SELECT balance FROM wallet", Long.class);
    }

    private void depositWithJdbc() {
        jdbc.update("UPDATE wallet SET balance = balance + 1");
    }
}
