package io.raftlock.spring.boot;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import java.util.UUID;

import javax.sql.DataSource;

/** The real databases, whose JDBC URLs are in environment variables. */
enum DatabaseServer {
    POSTGRESQL,
    MARIADB;

    /** An empty schema, which is dropped when it is closed. */
    record Schema(DatabaseServer server, String name, DataSource dataSource)
            implements AutoCloseable {

        JdbcTemplate jdbc() {
            return new JdbcTemplate(dataSource);
        }

        /** Returns whether another connection is in the middle of an UPDATE in this schema. */
        boolean isAnyoneUpdating() {
            String query =
                    switch (server) {
                        case POSTGRESQL ->
                                "SELECT COUNT(*) FROM pg_stat_activity WHERE application_name = ?"
                                        + " AND state = 'active' AND query ILIKE 'UPDATE%'";
                        case MARIADB ->
                                "SELECT COUNT(*) FROM information_schema.processlist WHERE db = ?"
                                        + " AND UPPER(info) LIKE 'UPDATE%'";
                    };
            return jdbc().queryForObject(query, Long.class, name) > 0;
        }

        @Override
        public void close() {
            jdbc().execute("DROP SCHEMA " + name + (server == POSTGRESQL ? " CASCADE" : ""));
        }
    }

    /** Skips the test if nobody has started this server. */
    Schema createSchema() {
        String variable = "RAFT_LOCK_" + name();
        String url = System.getenv(variable);
        assumeTrue(url != null, variable + " is not set to the JDBC URL of a server");
        String name = "test_" + UUID.randomUUID().toString().replace("-", "");
        DriverManagerDataSource dataSource = new DriverManagerDataSource(url);
        new JdbcTemplate(dataSource).execute("CREATE SCHEMA " + name);
        switch (this) {
            case POSTGRESQL -> {
                dataSource.setSchema(name);
                dataSource.setUrl(
                        url + (url.contains("?") ? "&" : "?") + "ApplicationName=" + name);
            }
            case MARIADB -> dataSource.setCatalog(name);
        }
        return new Schema(this, name, dataSource);
    }
}
