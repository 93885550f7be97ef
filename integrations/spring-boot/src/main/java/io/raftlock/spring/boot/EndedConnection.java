package io.raftlock.spring.boot;

import jakarta.persistence.EntityManagerFactory;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

/** Runs a call on an ended JDBC transaction's connection. Loaded only if spring-jdbc is present. */
final class EndedConnection {
    private EndedConnection() {}

    static boolean isOf(PlatformTransactionManager manager) {
        return manager instanceof DataSourceTransactionManager;
    }

    static @Nullable Object run(
            OpenTransaction ended,
            Object state,
            Map<Object, Object> suspended,
            LockedToken.Body call)
            throws Throwable {
        DataSource source = ((DataSourceTransactionManager) ended.manager).getDataSource();
        if (source == null
                || !(state instanceof JdbcTransactionObjectSupport transaction)
                || !suspended.containsValue(transaction.getConnectionHolder())
                || mayRoute(source, transaction.isReadOnly())
                // A JPA transaction refuses to begin if a connection is bound.
                || (LockedInterceptor.HAS_JPA && Jpa.isAnyOn(source, ended.managers))) {
            return call.proceed();
        }
        Connection connection = transaction.getConnectionHolder().getConnection();
        enableAutoCommit(connection);
        DataSourceUtils.resetConnectionAfterTransaction(
                connection, transaction.getPreviousIsolationLevel(), transaction.isReadOnly());
        try {
            return EndedTransaction.runWith(source, new ConnectionHolder(connection), call);
        } finally {
            try {
                connection.setAutoCommit(false);
            } catch (SQLException broken) {
                // The call's outcome stands, and the pool discards the connection.
            }
        }
    }

    private static void enableAutoCommit(Connection connection) {
        try {
            connection.setAutoCommit(true);
        } catch (SQLException failure) {
            throw new CannotGetJdbcConnectionException(
                    "a @Locked method cannot use the connection of its caller's ended transaction",
                    failure);
        }
    }

    /** Returns whether the next connection could lead to another database, such as a tenant's. */
    static boolean mayRoute(@Nullable DataSource source, boolean wasReadOnly) {
        return source instanceof AbstractRoutingDataSource
                || (wasReadOnly && source instanceof LazyConnectionDataSourceProxy)
                || (source instanceof DelegatingDataSource proxy
                        && mayRoute(proxy.getTargetDataSource(), wasReadOnly));
    }

    /** Loaded only if JPA is present. */
    private static final class Jpa {
        static boolean isAnyOn(DataSource source, List<PlatformTransactionManager> managers) {
            return managers.stream()
                    .anyMatch(
                            each ->
                                    each instanceof ResourceTransactionManager manager
                                            && manager.getResourceFactory()
                                                    instanceof EntityManagerFactory
                                            && !(each instanceof JpaTransactionManager jpa
                                                    && !source.equals(jpa.getDataSource())));
        }
    }
}
