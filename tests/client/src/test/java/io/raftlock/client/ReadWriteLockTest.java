package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.Request;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Readers and writers. */
class ReadWriteLockTest extends SimulatedClient {
    private static final Duration MOMENT = ROUND_TRIP.multipliedBy(20);

    private DistributedReadWriteLock both;
    private DistributedLock read;
    private DistributedLock write;
    private Caller caller;
    private Caller other;

    @BeforeEach
    void start() {
        both = client.readWriteLock("k");
        read = both.readLock();
        write = both.writeLock();
        caller = new Caller(loop);
        other = new Caller(loop);
    }

    @AfterEach
    void stop() throws InterruptedException {
        close(client);
        caller.close();
        other.close();
    }

    private boolean tryLock(Caller thread, DistributedLock wanted) throws Exception {
        FutureTask<Boolean> tried = thread.start(() -> wanted.tryLock(1, TimeUnit.SECONDS));
        loop.advance(Duration.ofSeconds(1));
        return thread.finishNow(tried);
    }

    @Test
    void readersShareTheLockAndExcludeTheWriter() throws Exception {
        caller.run(read::lock);
        assertThat(tryLock(other, read)).isTrue();
        assertThat(valueOf(tried(write))).isFalse();
        caller.run(read::unlock);
        other.run(read::unlock);
        assertThat(valueOf(tried(write))).isTrue();
        assertThat(tryLock(other, read)).isFalse();
    }

    /** Tries to take the lock by a grant. */
    private CompletableFuture<Boolean> tried(DistributedLock wanted) {
        CompletableFuture<Boolean> taken =
                wanted.tryAcquireAsync(Duration.ofSeconds(1)).thenApply(grant -> grant.isPresent());
        loop.advance(Duration.ofSeconds(2));
        return taken;
    }

    @Test
    void aReaderEntersAgainThoughAWriterWaitsAndOthersQueueUp() throws Exception {
        caller.run(read::lock);
        FutureTask<Void> writer = other.begin(write::lock);
        loop.advance(MOMENT);
        caller.run(read::lock);
        assertThat(caller.call(read::holdCount)).isEqualTo(2);
        CompletableFuture<LockGrant> first = read.acquireAsync();
        CompletableFuture<LockGrant> second = read.acquireAsync();
        loop.advance(MOMENT);
        assertThat(writer).isNotDone();
        assertThat(first).isNotDone();
        caller.run(read::unlock);
        caller.run(read::unlock);
        other.finish(writer);
        assertThat(first).isNotDone();
        other.run(write::unlock);
        loop.advance(MOMENT);
        assertThat(valueOf(first).token()).as("together").isEqualTo(valueOf(second).token());
        valueOf(first).releaseAsync();
        loop.advance(MOMENT);
        assertThat(valueOf(second).isHeld()).as("holds with equal tokens are two").isTrue();
        assertThat(server.isHeld("k")).isTrue();
    }

    @Test
    void aWriterBecomesAReaderWithoutLettingGo() throws Exception {
        caller.run(write::lock);
        FutureTask<Void> writer = other.begin(write::lock);
        caller.run(read::lock);
        assertThat(caller.call(read::fencingToken)).isGreaterThan(caller.call(write::fencingToken));
        caller.run(write::unlock);
        loop.advance(MOMENT);
        assertThat(caller.call(write::isHeldByCurrentThread)).isFalse();
        assertThat(caller.call(read::isHeldByCurrentThread)).isTrue();
        assertThat(writer).isNotDone();
        caller.run(read::unlock);
        other.finish(writer);
    }

    @Test
    void aReaderBecomesTheWriterOnceItIsAloneAndOnlyOneMayWaitForThat() throws Exception {
        caller.run(read::lock);
        other.run(read::lock);
        assertThat(tryLock(caller, write)).isFalse();
        FutureTask<Boolean> upgrade = caller.start(() -> write.tryLock(5, TimeUnit.SECONDS));
        loop.advance(MOMENT);
        assertThatThrownBy(() -> tryLock(other, write))
                .cause()
                .satisfies(refusedWith(RefusalCode.UPGRADE_NOT_ALLOWED))
                .hasMessageContaining("release the read lock first");
        other.run(read::unlock);
        assertThat(caller.finish(upgrade)).isTrue();
        caller.run(write::unlock);
        assertThat(tryLock(other, read)).as("the first one still reads").isTrue();
    }

    @Test
    void anUpgradeThatWasGivenUpDoesNotBlockTheNextOne() throws Exception {
        caller.run(read::lock);
        other.run(read::lock);
        cluster.putsOff(Request.CancelAcquire.class);
        assertThat(tryLock(caller, write)).isFalse();
        FutureTask<Boolean> again = caller.start(() -> write.tryLock(5, TimeUnit.SECONDS));
        loop.advance(MOMENT);
        cluster.answersInstead = request -> null;
        other.run(read::unlock);
        assertThat(caller.finish(again)).isTrue();
    }

    @Test
    void aLossConcernsBothLocksOfAThread() throws Exception {
        caller.run(write::lock);
        caller.run(read::lock);
        server.expire(session());
        loop.advance(MOMENT);
        for (DistributedLock each : new DistributedLock[] {read, write}) {
            assertThatThrownBy(() -> caller.run(each::unlock))
                    .cause()
                    .isInstanceOf(LockLostException.class);
        }
    }

    @Test
    void aWriterThatHasLostTheLockIsToldWhenItWantsToRead() throws Exception {
        caller.run(write::lock);
        server.expire(session());
        loop.advance(MOMENT);
        assertThatThrownBy(() -> caller.run(read::lock))
                .cause()
                .isInstanceOf(LockLostException.class);
        caller.run(read::lock);
        assertThatThrownBy(() -> caller.run(write::unlock))
                .cause()
                .isInstanceOf(LockLostException.class);
        caller.run(read::unlock);
    }

    @Test
    void aNameHasOneKind() throws Exception {
        caller.run(read::lock);
        assertThatThrownBy(() -> caller.run(lock::lock))
                .cause()
                .satisfies(refusedWith(RefusalCode.WRONG_KIND));
    }

    @Test
    void theLocksHaveTheName() {
        assertThat(both.name()).isEqualTo("k");
        assertThat(both).hasToString("DistributedReadWriteLock[k]");
        assertThat(write.name()).isEqualTo("k");
    }
}
