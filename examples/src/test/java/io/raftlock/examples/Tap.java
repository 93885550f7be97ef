package io.raftlock.examples;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Arrays;

import javax.sql.DataSource;

/** Lets a test step into the JDBC calls that a guard makes. */
interface Tap {
    /** Passes every call on. */
    Tap NONE = (name, call) -> call.proceed();

    /** The real call. */
    interface Call {
        Object proceed() throws Throwable;
    }

    /**
     * Runs in place of a call.
     *
     * @param name the method, followed by its arguments or the SQL that it executes
     */
    Object around(String name, Call call) throws Throwable;

    /** Returns a pool of one connection, which resets nothing, so that a test sees what is left. */
    default DataSource poolOf(Connection connection) {
        DataSource pool =
                (DataSource)
                        Proxy.newProxyInstance(
                                Tap.class.getClassLoader(),
                                new Class<?>[] {DataSource.class},
                                (proxy, method, arguments) -> connection);
        return wrap(DataSource.class, pool, "");
    }

    private <T> T wrap(Class<T> type, Object target, String prepared) {
        return type.cast(
                Proxy.newProxyInstance(
                        Tap.class.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> {
                            String detail =
                                    arguments == null ? prepared : Arrays.toString(arguments);
                            boolean isReturn =
                                    type == Connection.class && method.getName().equals("close");
                            Call call =
                                    () -> {
                                        try {
                                            return isReturn
                                                    ? null
                                                    : method.invoke(target, arguments);
                                        } catch (InvocationTargetException failure) {
                                            throw failure.getCause();
                                        }
                                    };
                            String name = isReturn ? "return" : method.getName() + detail;
                            Object result = around(name, call);
                            return method.getReturnType() == Connection.class
                                            || Statement.class.isAssignableFrom(
                                                    method.getReturnType())
                                    ? wrap(method.getReturnType(), result, detail)
                                    : result;
                        }));
    }
}
