package io.raftlock.client.guard;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The habits of JDBC drivers that would defeat a guard. For use by any thread. */
final class Drivers {
    /**
     * MariaDB's driver repeats a transaction whose connection has failed, and ignores the results.
     * Microsoft's repeats a statement, also after a deadlock has rolled its transaction back.
     */
    private static final Pattern REPLAY =
            Pattern.compile("(?i)[?&;](transactionReplay(?==true)|retryExec(?==[^;]))");

    /** The physical connections that have passed: MariaDB's driver is slow to build its URL. */
    private static final Set<Connection> WITHOUT_REPLAY =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Drivers() {}

    /** Throws if the driver would repeat a stale holder's writes without their fence. */
    static void requireNoReplay(Connection connection) throws SQLException {
        Product product = Product.of(connection);
        if (!product.isMySqlFamily() && product != Product.SQL_SERVER) {
            return;
        }
        DatabaseMetaData database = connection.getMetaData();
        Connection physical = database.unwrap(DatabaseMetaData.class).getConnection();
        if (WITHOUT_REPLAY.contains(physical)) {
            return;
        }
        Matcher option = REPLAY.matcher(String.valueOf(database.getURL()));
        if (option.find()) {
            throw new IllegalStateException(
                    "a guard cannot protect this connection, because its driver would repeat failed work without checking the fence: remove the option %s"
                            .formatted(option.group(1)));
        }
        WITHOUT_REPLAY.add(physical);
    }

    /** Returns the driver's own object behind a connection, if it has the type of that name. */
    static Optional<Object> unwrap(Connection connection, String typeName) throws SQLException {
        try {
            ClassLoader loader = connection.unwrap(Connection.class).getClass().getClassLoader();
            Class<?> type = Class.forName(typeName, false, loader);
            return connection.isWrapperFor(type)
                    ? Optional.of(connection.unwrap(type))
                    : Optional.empty();
        } catch (ClassNotFoundException otherDriver) {
            return Optional.empty();
        }
    }

    /**
     * Keeps MySQL's driver from raising {@code net_write_timeout} to ten minutes for each streamed
     * result.
     *
     * @return what undoes that
     */
    static Runnable keepWriteTimeout(Connection connection) throws SQLException {
        if (!connection.getMetaData().getDriverName().startsWith("MySQL Connector")) {
            return () -> {};
        }
        try {
            Object driver = unwrap(connection, "com.mysql.cj.MysqlConnection").orElse(null);
            if (driver == null) {
                return () -> {};
            }
            Method getProperties = driver.getClass().getMethod("getPropertySet");
            Method getProperty =
                    getProperties.getReturnType().getMethod("getIntegerProperty", String.class);
            Object property =
                    getProperty.invoke(
                            getProperties.invoke(driver), "netTimeoutForStreamingResults");
            Object preset = getProperty.getReturnType().getMethod("getValue").invoke(property);
            Method setValue = getProperty.getReturnType().getMethod("setValue", Object.class);
            setValue.invoke(property, 0);
            return () -> {
                try {
                    setValue.invoke(property, preset);
                } catch (ReflectiveOperationException failure) {
                    throw new IllegalStateException(
                            "could not restore the driver's option", failure);
                }
            };
        } catch (ReflectiveOperationException | SQLException outOfReach) {
            // The guard is still safe, and the driver's own limit applies to streamed results.
            return () -> {};
        }
    }
}
