package io.raftlock.spring.boot;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.DynamicPropertyRegistry;

import java.util.UUID;

/** An empty database: a schema in PostgreSQL if RAFT_LOCK_POSTGRESQL is set, else H2. */
final class TestDatabase {
    private static final String POSTGRESQL = System.getenv("RAFT_LOCK_POSTGRESQL");

    private TestDatabase() {}

    static void addTo(DynamicPropertyRegistry properties) {
        String url = create("test_" + UUID.randomUUID().toString().replace("-", ""));
        properties.add("spring.datasource.url", () -> url);
        properties.add("spring.datasource.hikari.minimum-idle", () -> 0);
    }

    private static String create(String name) {
        if (POSTGRESQL == null) {
            return "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=120000";
        }
        JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(POSTGRESQL));
        admin.execute("CREATE SCHEMA " + name);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () ->
                                        admin.execute(
                                                "SET lock_timeout = '5s'; DROP SCHEMA %s CASCADE"
                                                        .formatted(name))));
        return "%s%scurrentSchema=%s&ApplicationName=%s"
                .formatted(POSTGRESQL, POSTGRESQL.contains("?") ? "&" : "?", name, name);
    }

    /** Returns whether a connection to this database waits for a row that another has locked. */
    static boolean isAnyoneBlocked(JdbcTemplate jdbc) {
        return jdbc.queryForObject(
                POSTGRESQL == null
                        ? "SELECT COUNT(blocker_id) > 0 FROM information_schema.sessions"
                        : "SELECT COUNT(*) > 0 FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
                                + " AND application_name = current_setting('application_name')",
                Boolean.class);
    }
}
