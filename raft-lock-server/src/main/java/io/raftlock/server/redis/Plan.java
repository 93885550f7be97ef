package io.raftlock.server.redis;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Change;
import io.raftlock.protocol.KeyTransaction.Check;
import io.raftlock.protocol.KeyTransaction.Guard;
import io.raftlock.protocol.KeyTransaction.Step;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A command or script compiled to one transaction, with a reply for each execution path ({@link
 * Branch}). All branches are explored before anything is sent, so a script is refused if any of
 * them is unsupported.
 *
 * <p>The transaction first evaluates its tests on the keys. Each change has a {@link Guard}, which
 * specifies the test results under which the change is applied.
 */
final class Plan {
    /** What GET returns for a name that is in use as a lock other than a Redis key. */
    static final String HELD_BY_OTHER = "raft-lock:held-by-another-client";

    private static final int MAX_REPLY_DEPTH = 4;
    private static final int MAX_REPLY_ELEMENTS = 64;

    // The heap that a branch takes, and each element of its reply.
    private static final int OUTCOME_BYTES = 64;
    private static final int ELEMENT_BYTES = 80;

    private interface ReplyBuilder extends Function<KeyResult, Reply> {}

    /** The test results that select a branch, and the builder of that branch's reply. */
    private record Outcome(Guard guard, ReplyBuilder replyBuilder) {}

    private final List<Outcome> outcomes = new ArrayList<>(2);
    private final KeyTransaction transaction;
    private final BitSet keysWithReturnedValue = new BitSet();
    private boolean readsValues;
    private boolean publishes;
    private int replyElements;
    private long replyBytes;

    /**
     * Explores all branches.
     *
     * @param evaluator evaluates one branch, and returns its result as one of the {@link LuaValues}
     * @throws Refusal if a branch would fail or is unsupported
     */
    Plan(KeyNames names, Function<Branch, Object> evaluator) {
        this(names, PlanContext.MAX_STEPS, evaluator);
    }

    Plan(KeyNames names, int maxSteps, Function<Branch, Object> evaluator) {
        PlanContext context = new PlanContext(names, maxSteps);
        Map<Change, Set<Guard>> guardsByChange = new LinkedHashMap<>();
        Deque<Guard> unexploredBranches = new ArrayDeque<>(List.of(Guard.ALWAYS));
        while (!unexploredBranches.isEmpty()) {
            Branch branch = new Branch(context, unexploredBranches.pop());
            context.spendSteps(1);
            replyElements = 0;
            ReplyBuilder replyBuilder = replyBuilder(branch, evaluator.apply(branch), 0);
            List<Change> changes = branch.changes();
            publishes |= branch.hasPublished();
            outcomes.add(new Outcome(branch.assumptions(), replyBuilder));
            unexploredBranches.addAll(branch.alternatives());
            for (Change change : changes) {
                merge(
                        guardsByChange.computeIfAbsent(change, any -> new LinkedHashSet<>()),
                        branch.assumptions());
            }
        }
        List<Step> steps = new ArrayList<>();
        guardsByChange.forEach(
                (change, guards) -> guards.forEach(guard -> steps.add(new Step(guard, change))));
        if (steps.size() > KeyTransaction.MAX_STEPS) {
            throw new UnsupportedScript("has too many conditions");
        }
        transaction = new KeyTransaction(context.keys(), context.tests(), steps, readsValues);
        if (readsValues && keysWithReturnedValue.stream().anyMatch(transaction::testsCountOf)) {
            throw new UnsupportedScript("uses one key both as a string and as a hash");
        }
    }

    static Plan ofCommand(KeyNames names, List<String> words) {
        return new Plan(names, branch -> new KeyCalls(branch, words).runForReply());
    }

    /**
     * Adds a guard. Two guards that differ only in the result of one test are merged into a guard
     * without that test.
     */
    private static void merge(Set<Guard> guards, Guard guard) {
        long tests = guard.ifTrue() | guard.ifFalse();
        for (long remainingTests = tests;
                remainingTests != 0;
                remainingTests -= Long.highestOneBit(remainingTests)) {
            long bit = Long.highestOneBit(remainingTests);
            if (guards.remove(new Guard(guard.ifTrue() ^ bit, guard.ifFalse() ^ bit))) {
                merge(guards, new Guard(guard.ifTrue() & ~bit, guard.ifFalse() & ~bit));
                return;
            }
        }
        guards.add(guard);
    }

    /** Converts a result to a reply, following Redis's rules for script results. */
    private ReplyBuilder replyBuilder(Branch branch, Object value, int depth) {
        replyBytes += ELEMENT_BYTES + textLength(value);
        return switch (value) {
            case LuaValues.StoredValue stored -> valueBuilder(branch, stored.key());
            case LuaValues.StoredCount count -> {
                readsValues = true;
                yield result ->
                        new Reply.Bulk(
                                new BigInteger(result.keys().get(count.key()).value().toArray())
                                        .toString());
            }
            case LuaValues.StoredTtl stored -> ttlBuilder(branch, stored.ifExpiring());
            case LuaValues.Ttl ttl ->
                    result -> new Reply.Int(ttl.resolve(result.keys().get(ttl.key()).ttlMillis()));
            case LuaValues.Token token ->
                    result -> tokenOf(result.keys().get(token.key()), token.ifMissing());
            case LuaValues.Table table -> {
                replyElements += table.length();
                if (depth == MAX_REPLY_DEPTH || replyElements > MAX_REPLY_ELEMENTS) {
                    throw new UnsupportedScript("returns too large a table");
                }
                branch.spendSteps(table.length());
                List<ReplyBuilder> builders = new ArrayList<>();
                table.elements()
                        .forEach(element -> builders.add(replyBuilder(branch, element, depth + 1)));
                yield result ->
                        new Reply.Array(builders.stream().map(each -> each.apply(result)).toList());
            }
            default -> {
                Reply constant = constant(value);
                yield result -> constant;
            }
        };
    }

    private static int textLength(Object value) {
        if (value instanceof LuaValues.Status status) {
            return status.line.length();
        }
        return value instanceof String text ? text.length() : 0;
    }

    private ReplyBuilder valueBuilder(Branch branch, int key) {
        Predicate<KeyResult> exists = branch.forReply(key, Check.EXISTS, 0);
        Predicate<KeyResult> isKey = branch.forReply(key, Check.IS_KEY, 0);
        readsValues = true;
        keysWithReturnedValue.set(key);
        return result -> {
            if (!exists.test(result)) {
                return Reply.NIL;
            }
            return new Reply.Bulk(
                    isKey.test(result)
                            ? Words.fromBytes(result.keys().get(key).value())
                            : HELD_BY_OTHER);
        };
    }

    private static ReplyBuilder ttlBuilder(Branch branch, LuaValues.Ttl ttl) {
        Predicate<KeyResult> exists = branch.forReply(ttl.key(), Check.EXISTS, 0);
        Predicate<KeyResult> expires = branch.forReply(ttl.key(), Check.TTL_BELOW, Long.MAX_VALUE);
        return result -> {
            if (!exists.test(result)) {
                return new Reply.Int(Branch.NO_KEY);
            }
            return new Reply.Int(
                    expires.test(result)
                            ? ttl.resolve(result.keys().get(ttl.key()).ttlMillis())
                            : Branch.PERSISTENT);
        };
    }

    private static Reply tokenOf(KeyResult.Key key, Reply ifMissing) {
        return key.token() == 0 ? ifMissing : new Reply.Int(key.token());
    }

    private static Reply constant(Object value) {
        return switch (value) {
            case Reply reply -> reply;
            case Double number ->
                    new Reply.Int(
                            LuaValues.wholeNumber(
                                    number < 0 ? Math.ceil(number) : Math.floor(number)));
            case String text -> new Reply.Bulk(text);
            case LuaValues.Status status ->
                    status.isError ? new Reply.Failure(status.line) : new Reply.Status(status.line);
            case Boolean isTrue -> isTrue ? new Reply.Int(1) : Reply.NIL;
            case LuaValues.Nil _ -> Reply.NIL;
            default ->
                    throw new UnsupportedScript("returns a function, a count or a part of a value");
        };
    }

    /** Returns the estimated heap usage of the replies that were prepared for all branches. */
    long bytes() {
        return (long) outcomes.size() * OUTCOME_BYTES + replyBytes;
    }

    /** Whether any branch publishes to the channel of its lock. */
    boolean publishes() {
        return publishes;
    }

    KeyTransaction transaction() {
        return transaction;
    }

    /** Returns the reply of the branch that the cluster has taken. */
    Reply reply(KeyResult result) {
        for (Outcome outcome : outcomes) {
            if (outcome.guard().admits(result.trueTests())) {
                return outcome.replyBuilder().apply(result);
            }
        }
        throw new IllegalStateException("invariant broken: no branch matches the result");
    }
}
