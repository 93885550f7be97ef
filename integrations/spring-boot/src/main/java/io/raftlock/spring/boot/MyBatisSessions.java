package io.raftlock.spring.boot;

import org.apache.ibatis.exceptions.PersistenceException;
import org.apache.ibatis.session.ExecutorType;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.dao.support.PersistenceExceptionTranslator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.util.List;

/**
 * The MyBatis sessions of the current transaction, one for each {@code SqlSessionFactory}. Without
 * MyBatis on the class path, all methods do nothing.
 */
final class MyBatisSessions {
    static final String HOLDER = "org.mybatis.spring.SqlSessionHolder";

    private static final boolean HAS_MYBATIS = LockedInterceptor.isPresent(HOLDER);

    private MyBatisSessions() {}

    /**
     * Makes the next queries go to the database. A session answers a repeated query from its local
     * cache, whatever other holders of a lock have written since.
     */
    static void clearCaches() {
        if (HAS_MYBATIS) {
            Holders.clearCaches();
        }
    }

    /** Sends the statements that batch executors have queued, as MyBatis does before a query. */
    static void flushBatches() {
        if (HAS_MYBATIS) {
            Holders.flushBatches();
        }
    }

    /** Loaded only if MyBatis is present. */
    private static final class Holders {
        static void clearCaches() {
            bound().forEach(holder -> holder.getSqlSession().clearCache());
        }

        static void flushBatches() {
            for (SqlSessionHolder holder : bound()) {
                if (holder.getExecutorType() == ExecutorType.BATCH) {
                    flush(holder);
                }
            }
        }

        private static void flush(SqlSessionHolder holder) {
            try {
                holder.getSqlSession().flushStatements();
            } catch (PersistenceException failure) {
                PersistenceExceptionTranslator translator =
                        holder.getPersistenceExceptionTranslator();
                throw translator == null
                        ? failure
                        : DataAccessUtils.translateIfNecessary(failure, translator);
            }
        }

        private static List<SqlSessionHolder> bound() {
            return TransactionSynchronizationManager.getResourceMap().values().stream()
                    .filter(SqlSessionHolder.class::isInstance)
                    .map(SqlSessionHolder.class::cast)
                    .toList();
        }
    }
}
