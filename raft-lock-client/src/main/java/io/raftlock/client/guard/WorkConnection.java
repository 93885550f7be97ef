package io.raftlock.client.guard;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Pattern;

/**
 * The view of a connection that the work of a guarded transaction gets. It cannot end the
 * transaction, and it gives every database PostgreSQL's rule: after a failed statement, the
 * transaction can go on only from a savepoint.
 */
final class WorkConnection {
    private static final Pattern ROLLBACK_TO_SAVEPOINT =
            Pattern.compile("(?i)\\s*ROLLBACK\\s+(WORK\\s+|TRANSACTION\\s+)?TO\\s");

    private final Connection target;
    private final Connection view;
    private volatile @Nullable SQLException failedStatement;
    private volatile @Nullable IllegalStateException refusedCall;
    private volatile boolean hasEnded;

    WorkConnection(Connection target) {
        this.target = target;
        this.view = proxy(Connection.class, this::onConnection);
    }

    /** Runs the work, and throws what it has swallowed. */
    <T extends @Nullable Object> T run(TableGuard.SqlFunction<T> work) throws SQLException {
        try {
            T result = work.apply(view);
            IllegalStateException refusal = refusedCall;
            if (refusal != null) {
                throw refusal;
            }
            requireNoFailure();
            return result;
        } finally {
            hasEnded = true;
        }
    }

    private void requireNoFailure() throws SQLException {
        SQLException failure = failedStatement;
        if (failure != null) {
            throw new SQLException(
                    "the work went on after an SQL error, so its transaction cannot commit; let the error propagate, or roll back to a savepoint: "
                            + failure.getMessage(),
                    failure.getSQLState(),
                    failure.getErrorCode(),
                    failure);
        }
    }

    private @Nullable Object onConnection(Object proxy, Method method, Object[] arguments)
            throws Throwable {
        String name = method.getName();
        if (name.equals("close")) {
            return null;
        }
        requireRunning();
        if (name.equals("unwrap") && arguments[0] == Connection.class) {
            return view;
        }
        boolean isRollback = name.equals("rollback");
        if (name.equals("commit")
                || (isRollback && arguments.length == 0)
                || (name.equals("setAutoCommit") && arguments[0].equals(true))) {
            IllegalStateException refusal =
                    new IllegalStateException(
                            "the work of a guarded transaction must not call %s: return to commit, or throw to roll back"
                                    .formatted(name));
            refusedCall = refusal;
            throw refusal;
        }
        if (name.equals("setSavepoint")) {
            requireNoFailure();
        }
        Object result = invoke(target, method, arguments);
        if (isRollback) {
            failedStatement = null;
        }
        if (result instanceof Statement statement) {
            String prepared = sqlOf(arguments, "");
            return proxy(
                    method.getReturnType(),
                    (self, call, values) -> onStatement(statement, prepared, call, values));
        }
        return result;
    }

    private @Nullable Object onStatement(
            Statement statement, String prepared, Method method, Object[] arguments)
            throws Throwable {
        if (method.getName().equals("getConnection")) {
            return view;
        }
        if (!method.getName().startsWith("execute")) {
            return invoke(statement, method, arguments);
        }
        requireRunning();
        if (!ROLLBACK_TO_SAVEPOINT.matcher(sqlOf(arguments, prepared)).lookingAt()) {
            requireNoFailure();
        }
        try {
            Object result = invoke(statement, method, arguments);
            failedStatement = null;
            return result;
        } catch (SQLException failure) {
            // The first error is the one that says whether a retry can help.
            if (failedStatement == null) {
                failedStatement = failure;
            }
            throw failure;
        }
    }

    private void requireRunning() {
        if (hasEnded) {
            throw new IllegalStateException(
                    "this guarded transaction has ended: use its connection only inside the work");
        }
    }

    private static String sqlOf(Object[] arguments, String otherwise) {
        return arguments.length > 0 && arguments[0] instanceof String sql ? sql : otherwise;
    }

    private static @Nullable Object invoke(Object receiver, Method method, Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(receiver, arguments);
        } catch (InvocationTargetException failure) {
            throw failure.getTargetException();
        }
    }

    /** Returns a proxy that equals only itself, and whose handler always gets an array. */
    @SuppressWarnings("ReferenceEquality")
    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        InvocationHandler outer =
                (self, method, arguments) ->
                        switch (method.getName()) {
                            case "equals" -> self == arguments[0];
                            case "hashCode" -> System.identityHashCode(self);
                            case "toString" -> "guarded " + type.getSimpleName();
                            default ->
                                    handler.invoke(
                                            self,
                                            method,
                                            arguments == null ? new Object[0] : arguments);
                        };
        return type.cast(
                Proxy.newProxyInstance(
                        WorkConnection.class.getClassLoader(), new Class<?>[] {type}, outer));
    }
}
