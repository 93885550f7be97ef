package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Methods under a lock, in a program with a real node. */
@DirtiesContext
@SpringBootTest(properties = {"jobs.prefix=jobs", "jobs.min-hold=50m"})
class LockedTest {
    @Autowired private Orders orders;
    @Autowired private Shop shop;
    @Autowired private RaftLockClient client;

    @DynamicPropertySource
    static void findNode(DynamicPropertyRegistry properties) {
        properties.add("raft-lock.endpoints", TestNode::endpoint);
    }

    /** An argument with parts. */
    record Order(long id) {}

    /** An interface whose callers need not know of the lock. */
    interface Shop {
        @Locked("shop/#{#order.id}")
        String sell(Order order);
    }

    /** A bean with locked methods. */
    static class Orders {
        private final RaftLockClient client;

        Orders(RaftLockClient client) {
            this.client = client;
        }

        @Locked(name = "orders/#{#id}", maxWait = "2s", maxHold = "30s")
        Optional<LockInfo> holderDuring(long id) {
            return client.describe("orders/" + id);
        }

        @Locked(name = "orders/#{#p0}", maxWait = "20ms")
        FencingToken tokenOf(long id) {
            return LockedToken.current();
        }

        @Locked("orders/#{#id}")
        boolean holdsLock(long id) {
            return client.lock("orders/" + id).isHeldByCurrentThread();
        }

        @Locked("orders/#{#id}")
        void fail(long id) {
            throw new IllegalArgumentException("order " + id);
        }

        @Locked(name = "${jobs.prefix}/#{@jobName}", skipIfTaken = true)
        void job(Runnable work) {
            work.run();
        }

        @Locked(name = "jobs/hourly", minHold = "${jobs.min-hold}", skipIfTaken = true)
        void hourlyJob(Runnable work) {
            work.run();
        }

        @Locked("orders/#{#id}")
        CompletableFuture<String> ship(long id, CompletableFuture<String> shipped) {
            return shipped;
        }

        @Async
        @Locked("orders/#{#id}")
        CompletableFuture<String> inBackground(long id) {
            return CompletableFuture.completedFuture(Thread.currentThread().getName());
        }

        @Locked(name = "orders/#{#id}", maxHold = "50ms")
        FencingToken outstay(long id) {
            while (client.describe("orders/" + id).isPresent()) {
                Thread.onSpinWait();
            }
            return LockedToken.current();
        }

        @Locked("orders/#{#name}")
        void named(String name) {}
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableAsync
    static class Program {
        @Bean
        Orders orders(RaftLockClient client) {
            return new Orders(client);
        }

        @Bean
        Shop shop(RaftLockClient client) {
            return order -> client.describe("shop/" + order.id()).orElseThrow().metadata();
        }

        @Bean
        String jobName() {
            return "nightly";
        }
    }

    @Test
    void theLockIsHeldWhileTheMethodRuns() {
        assertThat(orders.holderDuring(1)).isPresent();
        assertThat(client.describe("orders/1")).isEmpty();
    }

    @Test
    void whoeverAsksForTheHolderIsToldTheMethod() {
        assertThat(orders.holderDuring(1).orElseThrow().metadata())
                .isEqualTo(Orders.class.getName() + ".holderDuring");
    }

    @Test
    void theTokenIsThatOfTheHold() {
        FencingToken first = orders.tokenOf(1);

        assertThat(orders.tokenOf(1)).isGreaterThan(first);
        assertThatThrownBy(LockedToken::current)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("no @Locked method is running on this thread");
    }

    @Test
    void theThreadOwnsTheLockAndMayTakeItAgain() {
        client.lock("orders/1").run(() -> assertThat(orders.holdsLock(1)).isTrue());
    }

    @Test
    void aLockThatIsNotAcquiredInTimeIsReported() {
        try (LockGrant other = client.lock("orders/1").acquire()) {
            assertThatThrownBy(() -> orders.tokenOf(1))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("the lock \"" + other.lockName() + "\"")
                    .hasMessageContaining("within 20 ms");
        }
    }

    @Test
    void aJobIsSkippedWhileAnotherRuns() {
        try (LockGrant other = client.lock("jobs/nightly").acquire()) {
            orders.job(
                    () -> {
                        throw new AssertionError("runs beside " + other);
                    });
        }
        CompletableFuture<Void> ran = new CompletableFuture<>();
        orders.job(() -> ran.complete(null));
        assertThat(ran).isCompleted();
    }

    @Test
    void aJobDoesNotRunAgainBeforeItsShortestHoldIsOver() {
        AtomicInteger runs = new AtomicInteger();

        orders.hourlyJob(runs::incrementAndGet);
        orders.hourlyJob(runs::incrementAndGet);

        assertThat(runs).hasValue(1);
    }

    @Test
    void theLockIsReleasedWhenTheMethodFails() {
        assertThatThrownBy(() -> orders.fail(1)).isInstanceOf(IllegalArgumentException.class);
        assertThat(client.describe("orders/1")).isEmpty();
    }

    @Test
    void aFutureHoldsTheLockUntilItCompletes() {
        CompletableFuture<String> shipped = new CompletableFuture<>();
        CompletableFuture<String> result = orders.ship(1, shipped);
        assertThat(client.describe("orders/1")).isPresent();

        shipped.complete("by sea");

        assertThat(result.join()).isEqualTo("by sea");
        assertThat(client.describe("orders/1")).isEmpty();
    }

    @Test
    void theFailureOfAFutureReleasesTheLock() {
        CompletableFuture<String> shipped = new CompletableFuture<>();
        CompletableFuture<String> result = orders.ship(1, shipped);

        shipped.completeExceptionally(new IllegalStateException("storm"));

        assertThatThrownBy(result::join).hasRootCauseMessage("storm");
        assertThat(client.describe("orders/1")).isEmpty();
    }

    @Test
    void anAsyncMethodTakesTheLockOnItsOwnThread() {
        CompletableFuture<String> thread;
        try (LockGrant other = client.lock("orders/1").acquire()) {
            thread = orders.inBackground(1);
            assertThat(thread).isNotDone();
            assertThat(other.isHeld()).isTrue();
        }
        assertThat(thread.join()).isNotEqualTo(Thread.currentThread().getName());
    }

    @Test
    void theAnnotationMayBeOnAnInterface() {
        assertThat(shop.sell(new Order(7))).isEqualTo(Shop.class.getName() + ".sell");
    }

    @Test
    void theLossOfTheLockIsReported() {
        assertThatThrownBy(() -> orders.outstay(1)).isInstanceOf(LockLostException.class);
    }

    @Test
    void aPartOfTheNameMustNotBeNull() {
        assertThatThrownBy(() -> orders.named(null)).hasMessageContaining("#name is null");
    }
}
