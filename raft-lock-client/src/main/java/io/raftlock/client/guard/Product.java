package io.raftlock.client.guard;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;

/** The database products that the guards tell apart. Recognizing one needs no round trip. */
enum Product {
    POSTGRESQL,
    MYSQL,
    MARIADB,
    H2,
    SQL_SERVER,
    SQLITE,
    OTHER;

    static Product of(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        return switch (database.getDatabaseProductName()) {
            case "PostgreSQL" -> POSTGRESQL;
            // MySQL's driver calls every server MySQL.
            case "MySQL" ->
                    database.getDatabaseProductVersion().contains("MariaDB") ? MARIADB : MYSQL;
            case "MariaDB" -> MARIADB;
            case "H2" -> H2;
            case "Microsoft SQL Server" -> SQL_SERVER;
            case "SQLite" -> SQLITE;
            default -> OTHER;
        };
    }

    boolean isMySqlFamily() {
        return this == MYSQL || this == MARIADB;
    }
}
