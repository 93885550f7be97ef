package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockLostException;
import io.raftlock.client.guard.NoSuchRowException;
import io.raftlock.harness.host.Await;
import io.raftlock.spring.boot.DatabaseServer.Schema;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceContext;

import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A paused holder with each data access library and kind of key, in PostgreSQL and MariaDB. */
@Tag("slow")
class GuardMatrixTest {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final Map<DatabaseServer, AnnotationConfigApplicationContext> APPLICATIONS =
            new EnumMap<>(DatabaseServer.class);

    /** Runs after the starter's last check of the lock, where only a guard can help. */
    private static final ThreadLocal<Runnable> BEFORE_COMMIT =
            ThreadLocal.withInitial(() -> () -> {});

    enum Access {
        JDBC,
        JPA,
        MYBATIS
    }

    interface AccountMapper {
        @Select("SELECT balance FROM ${table}")
        long balance(String table);

        @Update("UPDATE ${table} SET balance = #{balance}")
        void setBalance(String table, long balance);
    }

    static class Bank {
        @PersistenceContext private EntityManager entities;
        @Autowired private JdbcTemplate jdbc;
        @Autowired private AccountMapper mapper;

        /** Calls {@code guard} where the fence has to be raised. */
        @Locked("guard-matrix")
        @Transactional
        public void deposit(Access access, AccountKey key, long amount, Runnable guard) {
            String table = key.table();
            switch (access) {
                case JDBC -> {
                    guard.run();
                    long balance = balance(jdbc, key);
                    jdbc.update("UPDATE " + table + " SET balance = ?", balance + amount);
                }
                case JPA -> {
                    guard.run();
                    key.find(entities).balance += amount;
                }
                case MYBATIS -> {
                    // Fills the session cache before the fence is raised.
                    assertThat(mapper.balance(table)).isPositive();
                    guard.run();
                    mapper.setBalance(table, mapper.balance(table) + amount);
                }
            }
        }

        @Locked("guard-matrix")
        @Transactional
        public void run(Runnable body) {
            body.run();
        }
    }

    @EnableTransactionManagement
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    @Import(Bank.class)
    static class Application {
        @Bean
        JdbcTemplate jdbc(Schema schema) {
            return schema.jdbc();
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(Schema schema) {
            var factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(schema.dataSource());
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(
                    PersistenceManagedTypes.of(
                            Stream.of(AccountKey.values())
                                    .map(key -> key.entity.getName())
                                    .toArray(String[]::new)));
            if (schema.server() == DatabaseServer.MARIADB) {
                // Hibernate's default for MySQL.
                factory.setJpaPropertyMap(
                        Map.of("hibernate.type.preferred_uuid_jdbc_type", "BINARY"));
            }
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        AccountMapper mapper(Schema schema) throws Exception {
            SqlSessionFactoryBean bean = new SqlSessionFactoryBean();
            bean.setDataSource(schema.dataSource());
            SqlSessionFactory factory = bean.getObject();
            factory.getConfiguration().addMapper(AccountMapper.class);
            return new SqlSessionTemplate(factory).getMapper(AccountMapper.class);
        }
    }

    static List<Arguments> combinations() {
        List<Arguments> all = new ArrayList<>();
        for (DatabaseServer server : DatabaseServer.values()) {
            for (Access access : Access.values()) {
                for (AccountKey key : AccountKey.values()) {
                    all.add(Arguments.of(server, access, key));
                }
            }
        }
        return all;
    }

    @AfterAll
    static void stop() {
        APPLICATIONS.values().forEach(AnnotationConfigApplicationContext::close);
        APPLICATIONS.clear();
    }

    @ParameterizedTest
    @MethodSource("combinations")
    void aPausedHolderLosesNoUpdate(DatabaseServer server, Access access, AccountKey key) {
        JdbcTemplate jdbc = open(server, key);
        Runnable guard = () -> LockedGuards.raiseFenceOrThrow(jdbc, key.guard(), key.value());

        boolean isFirstEnded = server == DatabaseServer.POSTGRESQL;

        CompletableFuture<Void> first = overtake(server, access, key, guard, isFirstEnded);

        if (isFirstEnded) {
            assertThat(first).failsWithin(BOUND);
        } else {
            assertThat(first).succeedsWithin(BOUND);
        }
        assertThat(balance(jdbc, key)).isEqualTo(isFirstEnded ? 107 : 157);
    }

    @ParameterizedTest
    @MethodSource("combinations")
    void withoutAGuardAPausedHolderLosesAnUpdate(
            DatabaseServer server, Access access, AccountKey key) {
        JdbcTemplate jdbc = open(server, key);

        CompletableFuture<Void> first = overtake(server, access, key, () -> {}, false);

        assertThatThrownBy(first::get).hasCauseInstanceOf(LockLostException.class);
        assertThat(balance(jdbc, key)).isIn(107L, 150L);
    }

    @ParameterizedTest
    @EnumSource
    void aMissingRowRollsBackTheTransaction(DatabaseServer server) {
        AccountKey key = AccountKey.NUMERIC;
        JdbcTemplate jdbc = open(server, key);
        Runnable body =
                () -> {
                    LockedGuards.updateOrThrow(jdbc, key.guard(), 7, "balance = ?", 5);
                    assertThat(balance(jdbc, key)).isEqualTo(5);
                    assertThatThrownBy(
                                    () ->
                                            LockedGuards.updateOrThrow(
                                                    jdbc, key.guard(), 8, "balance = 0"))
                            .isInstanceOf(NoSuchRowException.class);
                    LockedGuards.raiseFenceOrThrow(jdbc, key.guard(), 8);
                };

        assertThatThrownBy(() -> bank(server).run(body)).isInstanceOf(NoSuchRowException.class);

        assertThat(balance(jdbc, key)).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource
    void anOutdatedSnapshotThrowsTheExceptionOfTheRetryList(DatabaseServer server) {
        AccountKey key = AccountKey.NUMERIC;
        JdbcTemplate jdbc = open(server, key);
        Runnable body =
                () -> {
                    jdbc.execute(
                            server == DatabaseServer.POSTGRESQL
                                    ? "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"
                                    : "SET innodb_snapshot_isolation = 1");
                    assertThat(balance(jdbc, key)).isEqualTo(100);
                    inThread(() -> jdbc.update("UPDATE numeric_account SET balance = 5")).join();
                    LockedGuards.raiseFenceOrThrow(jdbc, key.guard(), key.value());
                };

        assertThatThrownBy(() -> bank(server).run(body))
                .isInstanceOf(CannotAcquireLockException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aLockTimeoutThrowsTheExceptionOfTheRetryList(DatabaseServer server) throws SQLException {
        AccountKey key = AccountKey.NUMERIC;
        JdbcTemplate jdbc = open(server, key);
        Runnable body =
                () -> {
                    jdbc.execute(
                            server == DatabaseServer.POSTGRESQL
                                    ? "SET lock_timeout = '10ms'"
                                    : "SET innodb_lock_wait_timeout = 0");
                    LockedGuards.raiseFenceOrThrow(jdbc, key.guard(), key.value());
                };

        try (Connection other = jdbc.getDataSource().getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("UPDATE numeric_account SET balance = 5");

            assertThatThrownBy(() -> bank(server).run(body))
                    .isInstanceOf(CannotAcquireLockException.class);
        }
    }

    /** Commits a deposit of 50, whose holder is paused past its lease, and one of 7 meanwhile. */
    private static CompletableFuture<Void> overtake(
            DatabaseServer server,
            Access access,
            AccountKey key,
            Runnable guard,
            boolean isFirstEnded) {
        Bank bank = bank(server);
        Schema schema = application(server).getBean(Schema.class);
        CompletableFuture<Void> paused = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        Runnable pause =
                () -> {
                    Lease.current().expire();
                    paused.complete(null);
                    resumed.join();
                };
        CompletableFuture<Void> first =
                inThread(
                        () -> {
                            BEFORE_COMMIT.set(pause);
                            bank.deposit(access, key, 50, guard);
                        });
        CompletableFuture<Void> second;
        try {
            assertThat(CompletableFuture.anyOf(paused, first)).succeedsWithin(BOUND);
            second = inThread(() -> bank.deposit(access, key, 7, guard));
            Await.until(
                    "the second holder has ended, or has reached its first update",
                    BOUND,
                    () -> second.isDone() || (!isFirstEnded && schema.isAnyoneUpdating()));
        } finally {
            resumed.complete(null);
        }
        assertThat(second).succeedsWithin(BOUND);
        return first;
    }

    private static JdbcTemplate open(DatabaseServer server, AccountKey key) {
        JdbcTemplate jdbc = application(server).getBean(JdbcTemplate.class);
        key.open(server, jdbc);
        return jdbc;
    }

    private static Bank bank(DatabaseServer server) {
        return application(server).getBean(Bank.class);
    }

    private static ApplicationContext application(DatabaseServer server) {
        return APPLICATIONS.computeIfAbsent(server, GuardMatrixTest::start);
    }

    private static AnnotationConfigApplicationContext start(DatabaseServer server) {
        Schema schema = server.createSchema();
        var context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(TestNode.property()).applyTo(context);
        context.registerBean(Schema.class, () -> schema);
        context.register(Application.class);
        context.refresh();
        context.getBean(JpaTransactionManager.class)
                .addListener(
                        new TransactionExecutionListener() {
                            @Override
                            public void beforeCommit(TransactionExecution transaction) {
                                BEFORE_COMMIT.get().run();
                            }
                        });
        return context;
    }

    private static long balance(JdbcTemplate jdbc, AccountKey key) {
        return jdbc.queryForObject("SELECT balance FROM " + key.table(), Long.class);
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, each -> new Thread(each).start());
    }
}
