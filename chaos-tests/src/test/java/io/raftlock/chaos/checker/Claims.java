package io.raftlock.chaos.checker;

import io.raftlock.chaos.ledger.EndReason;
import io.raftlock.chaos.ledger.LoggedHold;
import io.raftlock.chaos.ledger.LoggedWait;
import io.raftlock.chaos.ledger.Sharing;
import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Claims, holds and waits for checks of the log. The owner of a claim has its number. */
final class Claims {
    private Claims() {}

    /** Returns a claim of the lock "k". */
    static Claim claim(long number, LockMode mode) {
        return new Claim(
                new SessionId(1), number, new LockRequest(new LockName("k"), number, 0, "", mode));
    }

    /** Returns a claim of a mutex or a set. */
    static Claim claim(long session, long number, String... names) {
        List<LockName> all = Stream.of(names).map(LockName::new).toList();
        AcquireTerms terms = AcquireTerms.of(0, all.subList(1, all.size()), false);
        return new Claim(
                new SessionId(session),
                number,
                new LockRequest(all.get(0), number, 0, "", LockMode.MUTEX, terms));
    }

    static LoggedHold held(Claim claim, long granted, long ended) {
        return new LoggedHold(claim, claim.number(), granted, granted, ended, EndReason.RELEASED);
    }

    static LoggedWait waited(Claim claim, long enqueued, long ended) {
        return new LoggedWait(claim, claim.number(), enqueued, 1, ended, EndReason.GRANTED);
    }

    /** Returns the number of violations that a part of a check finds. */
    static long found(Consumer<Findings> check) {
        Findings findings = new Findings(0, "claims");
        check.accept(findings);
        return findings.result().found();
    }

    /** Returns the number of holds that begin without room. */
    static long exclusions(LoggedHold... inOrder) {
        return found(
                findings -> LogExclusionCheck.check(List.of(inOrder), new Sharing(), findings));
    }
}
