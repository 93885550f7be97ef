package billing;

import io.quarkus.runtime.*;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.raftlock.client.*;
import io.raftlock.client.guard.*;
import jakarta.enterprise.context.*;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.*;
import jakarta.transaction.Transactional;
import java.sql.*;
import java.time.Duration;
import java.util.concurrent.*;
import javax.sql.DataSource;

{{docs/integrations/frameworks.md#Quarkus java}}

{{docs/integrations/frameworks.md#The guarded transaction java}}

@QuarkusMain
public class Main implements QuarkusApplication {
    @Inject Accounts accounts;
    @Inject RaftLockClient client;
    @Inject DataSource dataSource;

    /** Ends while a thread holds a lock, and needs the database only once the client has begun to close. */
    @Override
    public int run(String... args) throws Exception {
        try (Connection connection = dataSource.getConnection(); Statement sql = connection.createStatement()) {
            sql.execute("CREATE TABLE accounts (id VARCHAR(9), balance BIGINT); INSERT INTO accounts VALUES ('A-7', 100)");
            new TableGuard().createTable(connection);
        }
        accounts.deposit("A-7", 15);

        LockGrant grant = client.lock("quarkus/holder").acquire();
        CompletableFuture<LockGrant> failsAtClose = client.lock("quarkus/holder").acquireAsync();
        Thread.ofPlatform().start(() -> {
            failsAtClose.exceptionally(closing -> null).join();
            try (grant; Connection connection = dataSource.getConnection(); Statement sql = connection.createStatement();
                    ResultSet row = sql.executeQuery("SELECT balance FROM accounts")) {
                row.next();
                System.out.println("read " + row.getLong(1) + " during the shutdown, holding: " + grant.isHeld());
            } catch (SQLException failure) {
                failure.printStackTrace();
            }
        });
        return 0;
    }
}
