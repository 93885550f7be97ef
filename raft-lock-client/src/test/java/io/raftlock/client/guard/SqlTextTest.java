package io.raftlock.client.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlTextTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    UPDATE t SET note = 'done; COMMIT'           | false | false
                    /* why */ select 1; -- commit                | false | false
                    (SELECT 1) UNION (SELECT 2)                  | false | false
                    ROLLBACK TO SAVEPOINT a                      | false | false
                    SET @a = 1                                   | false | false
                    SET @a = 1, @@autocommit = 1                 | false | true
                    commit                                       | true  | true
                    UPDATE t SET a = 1; COMMIT WORK;             | true  | true
                    /* done */ END                               | true  | true
                    TRUNCATE t                                   | false | true
                    {call book(?)}                               | false | true
                    /*!50000 DROP TABLE t */                     | false | true
                    DO $do$ BEGIN PERFORM 1; END; $do$           | false | true
                    """)
    void onlyStatementsThatCanCommitAreSuspected(String sql, boolean postgreSql, boolean mySql) {
        assertThat(SqlText.mayCommit(Product.POSTGRESQL, sql)).isEqualTo(postgreSql);
        assertThat(SqlText.mayCommit(Product.MYSQL, sql)).isEqualTo(mySql);
    }
}
