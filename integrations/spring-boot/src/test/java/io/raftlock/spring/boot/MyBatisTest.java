package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.TableGuard;

import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

/** Locked methods and guards next to the local cache and the batches of MyBatis. */
@DirtiesContext
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
class MyBatisTest {
    private static final ColumnGuard ACCOUNTS = new ColumnGuard("account", "id", "fence");
    private static final DataSource DATABASE =
            new DriverManagerDataSource("jdbc:h2:mem:mybatis;DB_CLOSE_DELAY=-1");

    private final JdbcTemplate jdbc = new JdbcTemplate(DATABASE);

    @Autowired private Work work;

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
    }

    interface AccountMapper {
        @Select("SELECT balance FROM account WHERE id = #{id}")
        long balance(long id);

        @Update("UPDATE account SET balance = #{balance} WHERE id = #{id}")
        void setBalance(long id, long balance);

        @Insert("INSERT INTO account VALUES (#{id}, 0, 0)")
        void open(long id);
    }

    static class Work {
        @Transactional
        public void inTransaction(Runnable body) {
            body.run();
        }

        @Locked("mybatis")
        @Transactional
        public void locked(Runnable body) {
            body.run();
        }
    }

    /** The recipe of docs/integrations/spring-transactions.md. */
    static class Bank {
        private final ColumnGuard accounts = new ColumnGuard("account", "id", "fence");
        private final JdbcTemplate jdbc = new JdbcTemplate(DATABASE);

        @Autowired private AccountMapper mapper;

        @Locked("accounts/#{#id}")
        @Transactional
        public void deposit(long id, long amount) {
            LockedGuards.raiseFenceOrThrow(jdbc, accounts, id);
            mapper.setBalance(id, mapper.balance(id) + amount);
        }
    }

    @Configuration
    @EnableTransactionManagement
    @ImportAutoConfiguration(RaftLockAutoConfiguration.class)
    @Import({Work.class, Bank.class})
    static class Application {
        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(DATABASE);
        }

        @Bean
        AccountMapper mapper() throws Exception {
            return newMapper(ExecutorType.SIMPLE);
        }
    }

    @BeforeEach
    void openAccount() {
        jdbc.execute("DROP TABLE IF EXISTS account");
        jdbc.execute("CREATE TABLE account (id BIGINT PRIMARY KEY, balance BIGINT, fence BIGINT)");
        jdbc.execute("INSERT INTO account VALUES (1, 100, 0)");
        jdbc.execute(
                (Connection connection) -> {
                    new TableGuard().createTable(connection);
                    return true;
                });
    }

    @Test
    void theRecipeLosesNoUpdateIfTheCallerHasReadTheRow(
            @Autowired Bank bank, @Autowired AccountMapper mapper) {
        work.inTransaction(
                () -> {
                    assertThat(mapper.balance(1)).isEqualTo(100);
                    CompletableFuture.runAsync(() -> bank.deposit(1, 7)).join();
                    bank.deposit(1, 50);
                });

        assertThat(mapper.balance(1)).isEqualTo(157);
    }

    @ParameterizedTest
    @EnumSource
    void aLockedMethodGetsNothingThatItsCallerCachedInAnySession(ExecutorType executor)
            throws Exception {
        List<AccountMapper> mappers = List.of(newMapper(executor), newMapper(executor));

        work.inTransaction(
                () -> {
                    assertBalance(mappers, 100);
                    depositElsewhere();
                    assertBalance(mappers, 100);
                    work.locked(() -> assertBalance(mappers, 107));
                });
    }

    @Test
    void aReadAfterTheFenceGoesToTheDatabase() throws Exception {
        assertClearsTheCache(() -> LockedGuards.raiseFence(jdbc, ACCOUNTS, 1));
    }

    @Test
    void aReadAfterACheckGoesToTheDatabase() throws Exception {
        assertClearsTheCache(() -> LockedGuards.check(jdbc, new TableGuard()));
    }

    @Test
    void aMapperSeesAGuardedUpdate() throws Exception {
        AccountMapper mapper = newMapper(ExecutorType.SIMPLE);

        work.locked(
                () -> {
                    LockedGuards.update(jdbc, ACCOUNTS, 1, "balance = ?", mapper.balance(1) + 5);
                    assertThat(mapper.balance(1)).isEqualTo(105);
                });
    }

    @Test
    void aGuardFindsARowWhoseInsertWasBatched() throws Exception {
        AccountMapper mapper = newMapper(ExecutorType.BATCH);

        work.locked(
                () -> {
                    mapper.open(2);
                    assertThat(LockedGuards.raiseFence(jdbc, ACCOUNTS, 2)).isTrue();
                });
    }

    @Test
    void aBatchedWriteDoesNotOverwriteALaterGuardedUpdate() throws Exception {
        AccountMapper mapper = newMapper(ExecutorType.BATCH);

        work.locked(
                () -> {
                    mapper.setBalance(1, 5);
                    LockedGuards.update(jdbc, ACCOUNTS, 1, "balance = ?", 6);
                });

        assertThat(mapper.balance(1)).isEqualTo(6);
    }

    @Test
    void aBatchThatFailsAtAGuardThrowsSpringsException() throws Exception {
        AccountMapper mapper = newMapper(ExecutorType.BATCH);

        work.locked(
                () -> {
                    mapper.open(1);
                    assertThatThrownBy(() -> LockedGuards.raiseFence(jdbc, ACCOUNTS, 1))
                            .isInstanceOf(DuplicateKeyException.class);
                });
    }

    private void assertClearsTheCache(Runnable guard) throws Exception {
        List<AccountMapper> mappers = List.of(newMapper(ExecutorType.SIMPLE));
        work.locked(
                () -> {
                    assertBalance(mappers, 100);
                    depositElsewhere();
                    guard.run();
                    assertBalance(mappers, 107);
                });
    }

    private static void assertBalance(List<AccountMapper> mappers, long balance) {
        assertThat(mappers).extracting(mapper -> mapper.balance(1)).containsOnly(balance);
    }

    private void depositElsewhere() {
        CompletableFuture.runAsync(() -> jdbc.update("UPDATE account SET balance = balance + 7"))
                .join();
    }

    /** Returns a mapper with a {@code SqlSessionFactory} of its own. */
    private static AccountMapper newMapper(ExecutorType executor) throws Exception {
        SqlSessionFactoryBean bean = new SqlSessionFactoryBean();
        bean.setDataSource(DATABASE);
        SqlSessionFactory factory = bean.getObject();
        factory.getConfiguration().addMapper(AccountMapper.class);
        return new SqlSessionTemplate(factory, executor).getMapper(AccountMapper.class);
    }
}
