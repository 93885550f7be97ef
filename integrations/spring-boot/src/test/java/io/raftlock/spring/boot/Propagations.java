package io.raftlock.spring.boot;

import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A locked method for each propagation and each kind of result. */
class Propagations {
    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.REQUIRED)
    public void required(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.REQUIRED)
    public CompletableFuture<String> requiredFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.REQUIRED)
    public Stream<String> requiredStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void requiresNew(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public CompletableFuture<String> requiresNewFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public Stream<String> requiresNewStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NESTED)
    public void nested(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NESTED)
    public CompletableFuture<String> nestedFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NESTED)
    public Stream<String> nestedStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.SUPPORTS)
    public void supports(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.SUPPORTS)
    public CompletableFuture<String> supportsFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.SUPPORTS)
    public Stream<String> supportsStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.MANDATORY)
    public void mandatory(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.MANDATORY)
    public CompletableFuture<String> mandatoryFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.MANDATORY)
    public Stream<String> mandatoryStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public void notSupported(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public CompletableFuture<String> notSupportedFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public Stream<String> notSupportedStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NEVER)
    public void never(Runnable work) {
        work.run();
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NEVER)
    public CompletableFuture<String> neverFuture(Runnable work) {
        work.run();
        return CompletableFuture.completedFuture("done");
    }

    @Locked(LedgerTests.LOCK)
    @Transactional(propagation = Propagation.NEVER)
    public Stream<String> neverStream(Runnable work) {
        work.run();
        return Stream.of("done");
    }
}
