package io.raftlock.client.guard;

/**
 * A {@link ColumnGuard} found no row with the given key, so it protected nothing and wrote nothing.
 * Either the row does not exist, or its key is stored in a form that the guard does not know. The
 * exception is unchecked, so Spring rolls back the transaction.
 */
public final class NoSuchRowException extends RuntimeException {
    NoSuchRowException(SqlName table, RowKey key) {
        super(
                "the table %s has no row with the key %s: insert the row first, or pass the key as the table stores it"
                        .formatted(table, key));
    }
}
