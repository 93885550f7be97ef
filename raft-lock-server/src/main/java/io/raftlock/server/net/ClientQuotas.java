package io.raftlock.server.net;

import io.raftlock.protocol.Quota;
import io.raftlock.server.lock.QuotaTable;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Holds connections and requests against their quotas: only the leader knows of them. For use by
 * any thread; connections are counted under its monitor.
 */
final class ClientQuotas {
    /** What one client uses. */
    static final class Client {
        private final String name;
        private final AtomicInteger requests = new AtomicInteger();
        private int connections;

        private Client(String name) {
            this.name = name;
        }

        /** Ends what {@link ClientQuotas#beginRequest} has begun. */
        void requestEnded() {
            requests.decrementAndGet();
        }
    }

    /** Has the connections that are not counted. */
    private final Client nobody = new Client("");

    private final Map<String, Client> byName = new HashMap<>();
    private final Map<ClientConnection, Client> byConnection = new ConcurrentHashMap<>();
    private volatile QuotaTable table = QuotaTable.EMPTY;

    void use(QuotaTable current) {
        table = current;
    }

    void opened(ClientConnection connection) {
        byConnection.put(connection, nobody);
    }

    synchronized void closed(ClientConnection connection) {
        leave(byConnection.remove(connection));
    }

    private void leave(@Nullable Client client) {
        if (client != null && client != nobody) {
            client.connections--;
            if (client.connections == 0) {
                byName.remove(client.name);
            }
        }
    }

    /** Counts the connection of a new session, or returns why its client may not have it. */
    synchronized @Nullable String admit(ClientConnection connection, String name) {
        String objection = objectionTo(connection, name);
        if (objection == null) {
            count(connection, name);
        }
        return objection;
    }

    /**
     * Counts a new connection of an open session. It is never refused, or the session would lose
     * its locks.
     *
     * @param former of that session, which may be half open. It is closed if there is no room for
     *     both
     */
    synchronized void readmit(
            ClientConnection connection, String name, @Nullable ClientConnection former) {
        if (former != null && former != connection && objectionTo(connection, name) != null) {
            former.close();
        }
        count(connection, name);
    }

    private @Nullable String objectionTo(ClientConnection connection, String name) {
        Client client = byName.get(name);
        return client == of(connection)
                ? null
                : table.objectionTo(
                        Quota.Scope.CLIENT,
                        name,
                        Quota.Resource.CONNECTIONS,
                        client == null ? 1 : client.connections + 1);
    }

    private void count(ClientConnection connection, String name) {
        // Unless it has been closed meanwhile.
        if (byConnection.containsKey(connection)) {
            Client client = byName.computeIfAbsent(name, Client::new);
            client.connections++;
            leave(byConnection.put(connection, client));
        }
    }

    Client of(ClientConnection connection) {
        return byConnection.getOrDefault(connection, nobody);
    }

    /** Counts a request, or returns why the client may not have another one under way. */
    @Nullable String beginRequest(Client client) {
        int requests = client.requests.incrementAndGet();
        QuotaTable quotas = table;
        String objection =
                quotas.isEmpty()
                        ? null
                        : quotas.objectionTo(
                                Quota.Scope.CLIENT, client.name, Quota.Resource.REQUESTS, requests);
        if (objection != null) {
            client.requestEnded();
        }
        return objection;
    }

    /** Returns how much of the quota is in use; 0 of what the state machine counts. */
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
