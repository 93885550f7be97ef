package io.raftlock.client.guard;

import io.raftlock.client.internal.base.ClientThreads;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Ends a connection that another thread may be using, even if the database is silent. Any thread.
 */
final class Disconnect {
    private static final String MARIADB = "org.mariadb.jdbc.Connection";
    private static final long STEP_MILLIS = 1_000;

    /** With any other executor, a pool could lend an aborted connection out first. */
    private static final Executor DIRECT = Runnable::run;

    private final Connection connection;

    /**
     * A pool's proxy lets go of this once a call has failed, even if a statement still waits on it.
     */
    private Connection physical;

    /** MariaDB's own connection, or null with other drivers. */
    private @Nullable Object mariaDb;

    Disconnect(Connection connection) {
        this.connection = connection;
        this.physical = connection;
        try {
            physical = connection.unwrap(Connection.class);
            mariaDb = Drivers.unwrap(connection, MARIADB).orElse(null);
        } catch (SQLException | RuntimeException closed) {
            // Then the pool has given up on it already.
        }
    }

    /**
     * Runs a step that waits for the database, and returns its result unless it fails or is slow.
     */
    static <T> Optional<T> briefly(Callable<T> step) {
        FutureTask<T> task = new FutureTask<>(step);
        if (!ClientThreads.tryExecute(
                run -> ClientThreads.daemon("raft-lock-abort", run).start(), task)) {
            return Optional.empty();
        }
        boolean isInterrupted = Thread.interrupted();
        try {
            return Optional.of(task.get(STEP_MILLIS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException givenUp) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            isInterrupted = true;
            return Optional.empty();
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Cancels what the database is doing for the connection, because it would not notice a closed
     * socket meanwhile. That opens another connection.
     *
     * @param running the statement, if it is known. Only MariaDB's driver needs none
     */
    void cancel(@Nullable Statement running) throws SQLException, ReflectiveOperationException {
        if (mariaDb != null) {
            mariaDb.getClass().getMethod("cancelCurrentQuery").invoke(mariaDb);
        } else if (running != null) {
            running.cancel();
        }
    }

    /** Ends the connection and its transaction, so that no pool lends it out again. */
    void discard() {
        try {
            if (mariaDb != null) {
                abortMariaDb(mariaDb);
            } else {
                physical.abort(DIRECT);
            }
        } catch (SQLException
                | IOException
                | ReflectiveOperationException
                | RuntimeException closedOrUnsupported) {
            // The rollback follows either way.
        }
        try {
            // H2 and SQLite ignore an abort, and HikariCP learns of one only from a failed call.
            connection.rollback();
        } catch (SQLException | RuntimeException expected) {
            // The connection is gone.
        }
    }

    /**
     * In the pool of driver 3, the connection's own abort would pass this very object to the next
     * user. The inner client's marks it as closed, but waits for the database before it closes the
     * socket on which a statement is waiting.
     */
    private static void abortMariaDb(Object connection)
            throws ReflectiveOperationException, IOException {
        Method getClient = connection.getClass().getMethod("getClient");
        Method abort = getClient.getReturnType().getMethod("abort", Executor.class);
        Object client = getClient.invoke(connection);
        // With a failover URL, the client stands for the one that is connected.
        Object connected = field(client, "currentClient").orElse(client);
        if (briefly(() -> call(abort, client, DIRECT)).isEmpty()
                && field(connected, "socket").orElse(null) instanceof Socket socket) {
            socket.close();
        }
        // Or it would reconnect for the work's next statement.
        Method close = getClient.getReturnType().getMethod("close");
        Optional<Boolean> _ = briefly(() -> call(close, client));
    }

    private static boolean call(Method method, Object receiver, Object... arguments)
            throws ReflectiveOperationException {
        method.invoke(receiver, arguments);
        return true;
    }

    private static Optional<Object> field(Object owner, String name) throws IllegalAccessException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name) && field.trySetAccessible()) {
                    return Optional.ofNullable(field.get(owner));
                }
            }
        }
        return Optional.empty();
    }
}
