package io.raftlock.spring.boot;

import io.raftlock.client.guard.ColumnGuard;

import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;

import org.springframework.jdbc.core.JdbcTemplate;

import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** The kinds of primary key, each with a table that holds one account, and its JPA entity. */
enum AccountKey {
    NUMERIC(NumericAccount.class),
    TEXT(TextAccount.class),
    /** Native in PostgreSQL, and BINARY(16) in MariaDB. */
    UNIQUE_ID(UuidAccount.class),
    COMPOSITE(CompositeAccount.class);

    private static final UUID ID = UUID.fromString("f81d4fae-7dec-41d0-a765-00a0c91e6bf6");

    final Class<? extends Balance> entity;

    AccountKey(Class<? extends Balance> entity) {
        this.entity = entity;
    }

    @MappedSuperclass
    static class Balance {
        long balance;
    }

    @Entity(name = "numeric_account")
    static class NumericAccount extends Balance {
        @Id long id;
    }

    @Entity(name = "text_account")
    static class TextAccount extends Balance {
        @Id String id;
    }

    @Entity(name = "unique_id_account")
    static class UuidAccount extends Balance {
        @Id UUID id;
    }

    @Embeddable
    record TenantAndId(String tenant, long id) {}

    @Entity(name = "composite_account")
    static class CompositeAccount extends Balance {
        @EmbeddedId TenantAndId key;
    }

    String table() {
        return name().toLowerCase(Locale.ROOT) + "_account";
    }

    ColumnGuard guard() {
        return new ColumnGuard(table(), columns(), "fence");
    }

    /** Returns the key of the account, as a guard takes it. */
    Object value() {
        return switch (this) {
            case NUMERIC -> 7L;
            case TEXT -> "A-7";
            case UNIQUE_ID -> ID;
            case COMPOSITE -> List.of("acme", 7L);
        };
    }

    Balance find(EntityManager entities) {
        return entities.find(entity, this == COMPOSITE ? new TenantAndId("acme", 7) : value());
    }

    /** Creates the table anew, with a balance of 100. */
    void open(DatabaseServer server, JdbcTemplate jdbc) {
        boolean isNative = server == DatabaseServer.POSTGRESQL;
        String definitions =
                switch (this) {
                    case NUMERIC -> "id BIGINT";
                    case TEXT -> "id VARCHAR(20)";
                    case UNIQUE_ID -> isNative ? "id UUID" : "id BINARY(16)";
                    case COMPOSITE -> "tenant VARCHAR(20), id BIGINT";
                };
        String literals =
                switch (this) {
                    case NUMERIC -> "7";
                    case TEXT -> "'A-7'";
                    case UNIQUE_ID ->
                            (isNative ? "'%s'" : "X'%s'").formatted(ID.toString().replace("-", ""));
                    case COMPOSITE -> "'acme', 7";
                };
        jdbc.execute("DROP TABLE IF EXISTS " + table());
        jdbc.execute(
                "CREATE TABLE %s (%s, balance BIGINT, fence BIGINT, PRIMARY KEY (%s))"
                        .formatted(table(), definitions, String.join(", ", columns())));
        jdbc.execute("INSERT INTO %s VALUES (%s, 100, 0)".formatted(table(), literals));
    }

    private List<String> columns() {
        return this == COMPOSITE ? List.of("tenant", "id") : List.of("id");
    }
}
