package io.raftlock.server.redis;

import io.raftlock.protocol.KeyResult;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A script that extends many reentrant keys independently, split into one {@link Plan} per key. As
 * a whole, it would have two branches to the power of its keys. Such a script is a loop over KEYS
 * that appends to the list that it returns. Each iteration tests the count of one key, and changes
 * at most its expiry.
 */
record Renewal(List<Plan> parts) {
    private static final Lua.Expression ONE = new Lua.Constant(1.0);
    private static final Lua.Expression KEY_COUNT = new Lua.Unary("#", new Lua.Name("KEYS"));
    private static final Lua.Expression EMPTY_LIST = new Lua.ListOf(List.of());
    private static final KeyResult NO_KEY =
            new KeyResult(0, false, List.of(new KeyResult.Key(KeyTransaction.NO_VALUE, 0, 0)));

    /** Splits a script, or returns null if it is not such a renewal. */
    static @Nullable Renewal of(KeyNames names, Scripts.Invocation call) {
        List<Lua.Statement> statements = call.script().statements();
        if (call.keys().size() > 1
                && statements.size() == 3
                && statements.get(2) instanceof Lua.Return end
                && end.value() instanceof Lua.Name list
                && statements
                        .get(0)
                        .equals(new Lua.Local(List.of(list.name()), List.of(EMPTY_LIST)))
                && statements.get(1) instanceof Lua.ForRange loop
                && loop.equals(new Lua.ForRange(loop.name(), ONE, KEY_COUNT, ONE, loop.body()))) {
            try {
                return split(names, call, list.name(), loop);
            } catch (UnsupportedScript notIndependent) {
                return null;
            }
        }
        return null;
    }

    private static @Nullable Renewal split(
            KeyNames names, Scripts.Invocation call, String list, Lua.ForRange loop) {
        List<Plan> parts = new ArrayList<>();
        Set<LockName> usedKeys = new HashSet<>();
        while (parts.size() < call.keys().size()) {
            int index = parts.size() + 1;
            Plan part =
                    new Plan(
                            names,
                            PlanContext.MAX_STEPS / call.keys().size(),
                            branch ->
                                    new LuaWalk(branch, call.keys(), call.arguments())
                                            .resultOfIteration(list, loop, index));
            if (!extendsOneKey(part.transaction()) || !usedKeys.addAll(part.transaction().keys())) {
                return null;
            }
            parts.add(part);
        }
        return new Renewal(parts);
    }

    private static boolean extendsOneKey(KeyTransaction transaction) {
        return transaction.keys().size() == 1
                && transaction.testsCountOf(0)
                && transaction.steps().stream()
                        .allMatch(step -> step.change().action() == KeyTransaction.Action.EXPIRE);
    }

    /** Returns a task that sends all parts at once. */
    Task toTask(Function<Plan, CompletableFuture<Reply>> sender) {
        return new Task(
                parts.stream().map(part -> part.transaction().keys().get(0)).toList(),
                /* isExclusive= */ false,
                () -> combine(parts.stream().map(part -> send(part, sender)).toList()),
                Refusal::reply,
                parts.stream().mapToLong(Plan::bytes).sum());
    }

    private static CompletableFuture<Reply> send(
            Plan part, Function<Plan, CompletableFuture<Reply>> sender) {
        return sender.apply(part).exceptionallyCompose(failure -> onFailure(part, failure));
    }

    /**
     * A lock whose right was revoked counts as lost. An error would end the renewal of the others.
     */
    private static CompletableFuture<Reply> onFailure(Plan part, Throwable failure) {
        return failure.getCause() instanceof Refusal refusal && refusal.isDenial()
                ? CompletableFuture.completedFuture(part.reply(NO_KEY))
                : CompletableFuture.failedFuture(failure);
    }

    private static CompletableFuture<Reply> combine(List<CompletableFuture<Reply>> replies) {
        return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                .handle((_, failure) -> replyOf(replies, failure));
    }

    private static Reply replyOf(
            List<CompletableFuture<Reply>> replies, @Nullable Throwable failure) {
        if (failure == null) {
            List<Reply> elements = new ArrayList<>();
            replies.forEach(reply -> elements.addAll(((Reply.Array) reply.join()).elements()));
            return new Reply.Array(elements);
        }
        // An error promises that nothing took effect, and a 0 would stop a watchdog.
        if (failure.getCause() instanceof Refusal refusal
                && replies.stream().allMatch(Renewal::isRefused)) {
            throw refusal;
        }
        throw new UnknownOutcome();
    }

    private static boolean isRefused(CompletableFuture<Reply> reply) {
        return reply.isCompletedExceptionally() && reply.exceptionNow() instanceof Refusal;
    }
}
