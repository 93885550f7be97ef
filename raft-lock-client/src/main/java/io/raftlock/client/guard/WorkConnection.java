package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.client.internal.hold.IssuedTokens;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;

/**
 * The view of a connection that the work of a guarded transaction gets. It cannot end the
 * transaction, and it gives every database PostgreSQL's rule: after a failed statement, the
 * transaction can go on only from a savepoint.
 */
final class WorkConnection {
    /** Lets a holder that can still do so end its overrunning batch itself. */
    private static final Duration BATCH_MARGIN = Duration.ofSeconds(1);

    private final Connection target;
    private final Product product;
    private final SessionLimits limits;
    private final LossAbort abort;
    private final FencingToken token;
    private final Connection view;
    private volatile @Nullable SQLException failedStatement;
    private volatile @Nullable IllegalStateException refusedCall;
    private volatile boolean hasEnded;
    private volatile boolean mayHaveCommitted;

    WorkConnection(Connection target, LimitedTransaction transaction, FencingToken token)
            throws SQLException {
        this.target = target;
        this.product = Product.of(target);
        this.limits = transaction.limits();
        this.abort = transaction.lossAbort();
        this.token = token;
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

    /** Whether the work has sent a statement that can commit by itself. */
    boolean mayHaveCommitted() {
        return mayHaveCommitted;
    }

    /** Whether a statement has failed in a way that can undo the whole transaction. */
    boolean hasSeenRollback() {
        SQLException failure = failedStatement;
        return failure != null && SqlErrors.mayHaveRolledBack(failure);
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
        String sql = sqlOf(arguments, prepared);
        if (method.getName().equals("addBatch")) {
            noteEffectOf(sql);
        }
        if (!method.getName().startsWith("execute")) {
            return invoke(statement, method, arguments);
        }
        requireRunning();
        if (!SqlText.isRollbackToSavepoint(sql)) {
            requireNoFailure();
        }
        try {
            Object result = execute(statement, sql, method, arguments);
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

    private @Nullable Object execute(
            Statement statement, String sql, Method method, Object[] arguments) throws Throwable {
        // Before the check, so that an abort either sees the statement or prevents it.
        abort.setRunning(statement);
        try {
            if (abort.hasAborted()) {
                throw new SQLException(
                        "the guarded transaction has ended, because its lock was lost",
                        SqlErrors.CONNECTION_FAILURE);
            }
            noteEffectOf(sql);
            boolean isLimited = method.getName().endsWith("Batch") && limitBatch();
            Object result = invoke(statement, method, arguments);
            if (isLimited) {
                // After a failure, the rollback does this.
                limits.endBatch();
            }
            return result;
        } finally {
            abort.setRunning(null);
        }
    }

    private boolean limitBatch() throws SQLException {
        Optional<Duration> left = IssuedTokens.timeLeft(token);
        return left.isPresent() && limits.limitBatch(left.get().plus(BATCH_MARGIN));
    }

    private void noteEffectOf(String sql) {
        if (!mayHaveCommitted && SqlText.mayCommit(product, sql)) {
            mayHaveCommitted = true;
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
