package io.raftlock.chaos.ledger;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Notice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Assigns the notices of one entry to its commands. A grant names its position. The end of a hold
 * or a wait belongs to the first command that explains it, and is an anomaly if none does.
 */
final class EntryNotices {
    /** A refusal, and the position of the last grant before it. */
    private record Refusal(Notice.WaiterRefused notice, long earliest) {}

    private final HoldTracker holds;
    private final StoredTracker stored;
    private final Map<Long, List<Notice.WaiterGranted>> grants = new HashMap<>();
    private final List<Notice.HoldEnded> expiries = new ArrayList<>();
    private final List<Refusal> refusals = new ArrayList<>();

    EntryNotices(List<Notice> notices, HoldTracker holds, StoredTracker stored) {
        this.holds = holds;
        this.stored = stored;
        long lastGrant = 0;
        for (Notice notice : notices) {
            if (notice instanceof Notice.WaiterGranted granted) {
                lastGrant = granted.position();
                grants.computeIfAbsent(lastGrant, _ -> new ArrayList<>()).add(granted);
            } else if (notice instanceof Notice.HoldEnded ended) {
                expiries.add(ended);
            } else if (notice instanceof Notice.WaiterRefused refused) {
                refusals.add(new Refusal(refused, lastGrant));
            }
        }
    }

    /** Ends those holds of a lock with such a token that have expired in this entry. */
    void expireHolds(LockName lock, LongPredicate isToken, long position) {
        for (Iterator<Notice.HoldEnded> each = expiries.iterator(); each.hasNext(); ) {
            Notice.HoldEnded ended = each.next();
            boolean isForced = ended.reason() == io.raftlock.protocol.EndReason.FORCED;
            if (isToken.test(ended.token())
                    && holds.expired(
                            lock, ended.session().value(), ended.number(), isForced, position)) {
                stored.admitted(lock);
                each.remove();
            }
        }
    }

    /** Ends the refused waits that the command explains, as far as it has been tracked. */
    void refuseWaiters(Command command, long position) {
        for (Iterator<Refusal> each = refusals.iterator(); each.hasNext(); ) {
            Refusal refusal = each.next();
            Notice.WaiterRefused notice = refusal.notice();
            ErrorCode code = notice.why().code();
            Claim wait = holds.waiter(notice.session().value(), notice.number());
            if (wait != null
                    && refusal.earliest() <= position
                    && isExplained(wait, code, command, position)) {
                holds.waiterRefused(notice.session().value(), notice.number(), code, position);
                each.remove();
            }
        }
    }

    private boolean isExplained(Claim wait, ErrorCode code, Command command, long position) {
        if (code == ErrorCode.TOO_MANY_PERMITS) {
            return holds.isOversized(wait, position);
        }
        if (code == ErrorCode.NOT_HOLDER) {
            return holds.isUpgrade(wait) && !holds.isHeldByOwnerOf(wait, wait.name());
        }
        if (code == ErrorCode.CANCELLED) {
            return wait.lock().mode().kind() == LockMode.Kind.LATCH
                    && stored.hasDeleted(wait.name());
        }
        if (code == ErrorCode.DEADLOCK) {
            return wait.lock().terms().isUntimed()
                    && stored.shrunk().stream().anyMatch(name -> holds.isHeldByOwnerOf(wait, name));
        }
        return code == ErrorCode.DENIED && command instanceof Command.ChangeUser;
    }

    void grantWaiters(long position) {
        for (Notice.WaiterGranted grant : grants.getOrDefault(position, List.of())) {
            holds.waiterGranted(grant.session().value(), grant.number(), grant.token(), position);
        }
        grants.remove(position);
    }

    /** Reports the notices that no command explains. */
    void endEntry(long position) {
        for (Notice.HoldEnded ended : expiries) {
            holds.anomaly("no command up to %d explains %s".formatted(position, ended));
        }
        for (Refusal refusal : refusals) {
            Notice.WaiterRefused notice = refusal.notice();
            holds.anomaly("no command up to %d explains %s".formatted(position, notice));
            holds.waiterRefused(
                    notice.session().value(), notice.number(), notice.why().code(), position);
        }
    }
}
