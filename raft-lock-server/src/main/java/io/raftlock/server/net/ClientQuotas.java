package io.raftlock.server.net;

import io.raftlock.protocol.Quota;
import io.raftlock.server.lock.QuotaTable;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Enforces the quotas on connections and in-flight requests, which only the leader can count. For
 * use by any thread; connection counts are guarded by this object's monitor.
 */
final class ClientQuotas {
    /** The usage of one client. */
    static final class Client {
        private final String name;
        private final AtomicInteger requests = new AtomicInteger();
        private int connections;

        private Client(String name) {
            this.name = name;
        }

        /** Ends a request counted by {@link ClientQuotas#beginRequest}. */
        void requestEnded() {
            requests.decrementAndGet();
        }
    }

    /** The placeholder for connections that are not counted against any client. */
    private final Client noClient = new Client("");

    private final Map<String, Client> byName = new HashMap<>();
    private final Map<ClientConnection, Client> byConnection = new ConcurrentHashMap<>();
    private volatile QuotaTable table = QuotaTable.EMPTY;

    void setTable(QuotaTable newTable) {
        table = newTable;
    }

    void opened(ClientConnection connection) {
        byConnection.put(connection, noClient);
    }

    synchronized void closed(ClientConnection connection) {
        removeConnection(byConnection.remove(connection));
    }

    /** Stops counting a connection that stays open without a session. */
    synchronized void release(ClientConnection connection) {
        removeConnection(byConnection.replace(connection, noClient));
    }

    private void removeConnection(@Nullable Client client) {
        if (client != null && client != noClient) {
            client.connections--;
            if (client.connections == 0) {
                byName.remove(client.name);
            }
        }
    }

    /**
     * Counts the connection of a new session against the named client's quota. Returns null on
     * success, or an error message if the quota would be exceeded.
     */
    synchronized @Nullable String admit(ClientConnection connection, String name) {
        String quotaError = connectionQuotaError(connection, name);
        if (quotaError == null) {
            addConnection(connection, name);
        }
        return quotaError;
    }

    /**
     * Counts a new connection of an open session. The connection is never refused, because a
     * refusal would make the session lose its locks.
     *
     * @param previousConnection the session's previous connection, which may be half-open; closed
     *     if the quota does not allow both
     */
    synchronized void readmit(
            ClientConnection connection,
            String name,
            @Nullable ClientConnection previousConnection) {
        if (previousConnection != null
                && previousConnection != connection
                && connectionQuotaError(connection, name) != null) {
            previousConnection.close();
        }
        addConnection(connection, name);
    }

    /** Returns an error message if counting the connection would exceed the quota, or null. */
    private @Nullable String connectionQuotaError(ClientConnection connection, String name) {
        Client client = byName.get(name);
        return client == clientOf(connection)
                ? null
                : table.objectionTo(
                        Quota.Scope.CLIENT,
                        name,
                        Quota.Resource.CONNECTIONS,
                        client == null ? 1 : client.connections + 1);
    }

    private void addConnection(ClientConnection connection, String name) {
        // The connection may have been closed in the meantime.
        if (byConnection.containsKey(connection)) {
            Client client = byName.computeIfAbsent(name, Client::new);
            client.connections++;
            removeConnection(byConnection.put(connection, client));
        }
    }

    Client clientOf(ClientConnection connection) {
        return byConnection.getOrDefault(connection, noClient);
    }

    /**
     * Counts an in-flight request. Returns null on success, or an error message if the quota would
     * be exceeded.
     */
    @Nullable String beginRequest(Client client) {
        int requests = client.requests.incrementAndGet();
        QuotaTable quotas = table;
        String quotaError =
                quotas.isEmpty()
                        ? null
                        : quotas.objectionTo(
                                Quota.Scope.CLIENT, client.name, Quota.Resource.REQUESTS, requests);
        if (quotaError != null) {
            client.requestEnded();
        }
        return quotaError;
    }

    /** Returns the usage of the quota, or 0 for resources that the state machine counts. */
    synchronized int used(Quota quota) {
        Client client = byName.get(quota.name());
        if (client == null) {
            return 0;
        }
        return switch (quota.resource()) {
            case CONNECTIONS -> client.connections;
            case REQUESTS -> client.requests.get();
            case SESSIONS, LOCKS, WAITERS, LATCHES, SEMAPHORES -> 0;
        };
    }
}
