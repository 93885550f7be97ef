package io.raftlock.spring.boot;

import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.spring.boot.DatabaseServer.Schema;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostLoad;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;

import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import javax.sql.DataSource;

/** An application with JDBC, JPA and MyBatis on a real database, and the ways to call into it. */
final class Wallets {
    static final ColumnGuard ROW = new ColumnGuard("wallet", "id", "fence");
    static final TableGuard TABLE = new TableGuard();

    static final String CONNECTION_HANDLING = "hibernate.connection.handling_mode";

    private static final Map<DatabaseServer, Wallets> STARTED = new EnumMap<>(DatabaseServer.class);

    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final Methods locked;
    final JdbcTemplate jdbc;
    final EntityManager entities;
    final WalletMapper mapper;
    private final EntityManagerFactory factory;
    private final TransactionTemplate transactions;

    @Entity(name = "wallet")
    static class Wallet {
        @Id long id;
        long balance;
        String label;

        @ElementCollection
        @CollectionTable(name = "wallet_addresses")
        List<Address> addresses = new ArrayList<>();

        void deposit(long amount) {
            balance += amount;
        }
    }

    @Entity(name = "basket")
    static class Basket {
        @Id long id;
        @Version long version;
        long total;
        @Transient long totalAtLoad;
        @Embedded Address address;
        @Lob String terms;

        @Convert(converter = WishesAsText.class)
        Wishes wishes;

        @ManyToOne(fetch = FetchType.LAZY)
        Wallet payer;

        @OneToMany(mappedBy = "basket", cascade = CascadeType.ALL, orphanRemoval = true)
        List<Item> items = new ArrayList<>();

        @ElementCollection
        @CollectionTable(name = "basket_tags")
        Set<String> tags = new HashSet<>();

        @PostLoad
        void loaded() {
            totalAtLoad = total;
        }
    }

    @Entity(name = "item")
    static class Item {
        @Id long id;
        long amount;
        @ManyToOne Basket basket;
    }

    @Embeddable
    static class Address {
        String city;
    }

    /** Mutable, and without an equals method. */
    static class Wishes {
        String text;
    }

    static class WishesAsText implements AttributeConverter<Wishes, String> {
        @Override
        public String convertToDatabaseColumn(Wishes wishes) {
            return wishes == null ? null : wishes.text;
        }

        @Override
        public Wishes convertToEntityAttribute(String text) {
            Wishes wishes = new Wishes();
            wishes.text = text;
            return text == null ? null : wishes;
        }
    }

    interface WalletMapper {
        @Select("SELECT id, balance FROM wallet WHERE id = 1")
        Wallet find();

        @Update("UPDATE wallet SET balance = #{balance} WHERE id = 1")
        void setBalance(long balance);
    }

    static class Methods {
        @Locked("wallets")
        @Transactional
        public void run(Runnable body) {
            body.run();
        }

        @Locked("wallets")
        @Transactional
        public void runWith(Object argument, Runnable body) {
            body.run();
        }

        @Locked("wallets")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void runApart(Runnable body) {
            body.run();
        }

        @Locked("wallets")
        public void runBare(Runnable body) {
            body.run();
        }

        @Locked("wallets")
        public CompletableFuture<Void> runUntil(CompletableFuture<Void> work) {
            return work;
        }

        @Locked("wallets/other")
        @Transactional
        public void runUnderOtherLock(Runnable body) {
            body.run();
        }

        @Locked(name = "wallets", maxHold = "2s")
        @Transactional
        public void runBriefly(Runnable body) {
            body.run();
        }

        @Locked(name = "wallets", maxHold = "1m")
        @Transactional
        public void runForAMinute(Runnable body) {
            body.run();
        }
    }

    @EnableTransactionManagement
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    @Import(Methods.class)
    static class Application {
        @Bean
        DataSource pool(Schema schema) {
            DataSource pool = DataSourceBuilder.create().build();
            new BeanWrapperImpl(pool)
                    .setPropertyValues(Map.of("dataSource", schema.dataSource(), "minimumIdle", 0));
            return pool;
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(
                DataSource pool, Environment environment) {
            LocalContainerEntityManagerFactoryBean factory = factoryOf(pool, "create");
            String handling = environment.getProperty(CONNECTION_HANDLING);
            if (handling != null) {
                factory.getJpaPropertyMap().put(CONNECTION_HANDLING, handling);
            }
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        WalletMapper mapper(DataSource pool) throws Exception {
            SqlSessionFactoryBean bean = new SqlSessionFactoryBean();
            bean.setDataSource(pool);
            SqlSessionFactory factory = bean.getObject();
            factory.getConfiguration().addMapper(WalletMapper.class);
            return new SqlSessionTemplate(factory).getMapper(WalletMapper.class);
        }
    }

    static LocalContainerEntityManagerFactoryBean factoryOf(DataSource pool, String schemaAction) {
        var factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(pool);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(
                PersistenceManagedTypes.of(
                        Stream.of(Wallet.class, Basket.class, Item.class)
                                .map(Class::getName)
                                .toArray(String[]::new)));
        factory.setJpaPropertyMap(
                Map.of("jakarta.persistence.schema-generation.database.action", schemaAction));
        return factory;
    }

    Wallets(DatabaseServer server, List<String> properties) {
        Schema schema = server.createSchema();
        TestPropertyValues.of(properties).and("raft-lock.locked.max-wait=2m").applyTo(context);
        context.registerBean(Schema.class, () -> schema);
        context.register(Application.class);
        context.refresh();
        locked = context.getBean(Methods.class);
        jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        factory = context.getBean(EntityManagerFactory.class);
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        mapper = context.getBean(WalletMapper.class);
        transactions = new TransactionTemplate(context.getBean(JpaTransactionManager.class));
        jdbc.execute("ALTER TABLE wallet ADD COLUMN fence BIGINT");
        jdbc.execute(
                (Connection connection) -> {
                    TABLE.createTable(connection);
                    return true;
                });
    }

    /** Returns the application, with the empty wallets 1 to 4, and two baskets. */
    static Wallets on(DatabaseServer server) {
        return STARTED.computeIfAbsent(
                        server, key -> new Wallets(key, List.of(TestNode.property())))
                .reset();
    }

    Wallets reset() {
        inTransaction(
                () ->
                        jdbc.batchUpdate(
                                "DELETE FROM item",
                                "DELETE FROM basket_tags",
                                "DELETE FROM basket",
                                "DELETE FROM wallet_addresses",
                                "DELETE FROM wallet",
                                "INSERT INTO wallet (id, balance) VALUES (1, 0), (2, 0), (3, 0), (4, 0)",
                                "INSERT INTO basket (id, version, total) VALUES (1, 0, 0), (2, 0, 0)",
                                "INSERT INTO item (id, amount, basket_id) VALUES (1, 0, 1), (2, 0, 1)"));
        return this;
    }

    static void stopAll() {
        STARTED.values().forEach(wallets -> wallets.context.close());
        STARTED.clear();
    }

    /** Does for the work what Spring's open-in-view interceptor does for a request. */
    void inView(Runnable work) {
        inViewOf(factory, work);
    }

    static void inViewOf(EntityManagerFactory factory, Runnable work) {
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            work.run();
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    void inTransaction(Runnable work) {
        transactions.executeWithoutResult(transaction -> work.run());
    }

    static void afterCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        work.run();
                    }
                });
    }

    /** Commits statements on another thread, as another holder would. */
    void elsewhere(String... statements) {
        inThread(() -> jdbc.batchUpdate(statements)).join();
    }

    static CompletableFuture<Void> inThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    Wallet wallet(long id) {
        return entities.find(Wallet.class, id);
    }

    Basket basket(long id) {
        return entities.find(Basket.class, id);
    }

    long number(String query) {
        return jdbc.queryForObject(query, Long.class);
    }

    long balance() {
        return number("SELECT balance FROM wallet WHERE id = 1");
    }

    void raiseFence() {
        LockedGuards.raiseFenceOrThrow(jdbc, ROW, 1L);
    }

    void depositWithJdbc(long amount) {
        jdbc.update("UPDATE wallet SET balance = ? WHERE id = 1", balance() + amount);
    }
}
