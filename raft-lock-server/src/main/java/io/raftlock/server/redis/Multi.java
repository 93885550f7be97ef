package io.raftlock.server.redis;

import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyVersion;
import io.raftlock.protocol.LockName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The watched keys and the queued commands of one connection. {@code EXEC} turns them into one
 * {@link Plan}, as if they were a script that first checks the watched keys.
 */
final class Multi {
    static final int MAX_COMMANDS = 32;

    /**
     * Commands that change the meaning of later ones. If one of these is dropped because too many
     * commands are pending, the connection must be closed.
     */
    private static final Set<String> CONTEXT_CHANGING_COMMANDS =
            Set.of("WATCH", "UNWATCH", "MULTI", "EXEC", "DISCARD", "SELECT");

    private static final Reply QUEUED = new Reply.Status("QUEUED");

    private final Scripts scripts;
    private final Map<LockName, KeyVersion> watchedVersions = new LinkedHashMap<>();

    /** The commands received since MULTI, or null outside a transaction. */
    private @Nullable List<List<String>> queuedCommands;

    private int queuedBytes;
    private boolean hasRefusedCommand;

    /**
     * The number of failed or unfinished WATCH commands, any of which aborts EXEC. Some clients
     * ignore the reply to WATCH, and their transaction must not delete a key without the check that
     * they asked for.
     */
    private int failedWatches;

    Multi(Scripts scripts) {
        this.scripts = scripts;
    }

    static boolean changesContext(String upperCaseName) {
        return CONTEXT_CHANGING_COMMANDS.contains(upperCaseName);
    }

    boolean isOpen() {
        return queuedCommands != null;
    }

    /**
     * Begins a WATCH, and returns the lock names whose versions must be read. Until {@link
     * #completeWatch} is called, the WATCH counts as failed.
     */
    List<LockName> beginWatch(List<String> words, KeyNames names) {
        failedWatches++;
        Words.requireCount(words, 2, Integer.MAX_VALUE);
        List<LockName> newNames =
                words.stream()
                        .skip(1)
                        .map(names::lockNameOf)
                        .distinct()
                        .filter(name -> !watchedVersions.containsKey(name))
                        .toList();
        if (watchedVersions.size() + newNames.size() > KeyTransaction.MAX_KEYS) {
            throw Refusal.byPolicy(
                    "a connection may watch at most %s keys".formatted(KeyTransaction.MAX_KEYS));
        }
        return newNames;
    }

    /** Completes a WATCH by recording the versions that the leader reported. */
    void completeWatch(List<LockName> names, List<KeyVersion> versions) {
        for (int i = 0; i < names.size(); i++) {
            watchedVersions.put(names.get(i), versions.get(i));
        }
        failedWatches--;
    }

    void begin() {
        queuedCommands = new ArrayList<>();
    }

    /**
     * Records that a command was refused before it was parsed, which aborts an open transaction.
     */
    void recordUnparsedCommand() {
        hasRefusedCommand |= isOpen();
    }

    /** Answers a command between MULTI and EXEC. */
    Reply queue(String command, List<String> words) {
        if (queuedCommands == null) {
            throw new IllegalStateException("invariant broken: command queued outside MULTI");
        }
        if (command.equals("MULTI")) {
            throw new Refusal("ERR MULTI calls can not be nested");
        }
        if (command.equals("WATCH")) {
            throw new Refusal("ERR WATCH inside MULTI is not allowed");
        }
        queuedBytes += words.stream().mapToInt(String::length).sum();
        if (queuedCommands.size() == MAX_COMMANDS || queuedBytes > RespDecoder.MAX_COMMAND_BYTES) {
            hasRefusedCommand = true;
            queuedBytes = RespDecoder.MAX_COMMAND_BYTES;
            throw Refusal.byPolicy(
                    "a transaction may have at most %s commands and %s bytes"
                            .formatted(MAX_COMMANDS, RespDecoder.MAX_COMMAND_BYTES));
        }
        if (!KeyCalls.isAllowedInScripts(command) && !Scripts.isEvalCommand(command)) {
            hasRefusedCommand = true;
            throw Refusal.byPolicy(
                    "a transaction may have only scripts and the commands that scripts may call, but has %s"
                            .formatted(Words.excerpt(command)));
        }
        queuedCommands.add(words);
        return QUEUED;
    }

    /**
     * Returns the function that builds the reply to a refused EXEC. Without watched keys, the reply
     * is normally a list with one error per command, because phpredis hangs on a single error. With
     * watched keys it is a single error, because clients then treat any list as success.
     */
    Function<Refusal, Reply> refusalReply() {
        if (queuedCommands == null
                || queuedCommands.isEmpty()
                || isAborted()
                || !watchedVersions.isEmpty()) {
            return Refusal::reply;
        }
        int count = queuedCommands.size();
        return refusal -> new Reply.Array(Collections.nCopies(count, refusal.reply()));
    }

    private boolean isAborted() {
        return hasRefusedCommand || failedWatches > 0;
    }

    /** Ends the transaction, and returns its plan. */
    Plan exec(KeyNames names) {
        List<List<String>> commands = queuedCommands;
        if (commands == null) {
            throw new Refusal("ERR EXEC without MULTI");
        }
        try {
            if (isAborted()) {
                throw new Refusal("EXECABORT Transaction discarded because of previous errors.");
            }
            List<Function<Branch, Object>> evaluators =
                    commands.stream().map(this::evaluator).toList();
            return new Plan(
                    names,
                    branch ->
                            areWatchedKeysUnchanged(branch)
                                    ? results(branch, evaluators)
                                    : Reply.NIL_ARRAY);
        } finally {
            reset();
        }
    }

    private Function<Branch, Object> evaluator(List<String> words) {
        return Scripts.isEvalCommand(Words.upper(words.get(0)))
                ? scripts.evaluator(words)
                : branch -> new KeyCalls(branch, words).runForReply();
    }

    private boolean areWatchedKeysUnchanged(Branch branch) {
        return watchedVersions.entrySet().stream()
                .allMatch(each -> branch.hadVersion(branch.key(each.getKey()), each.getValue()));
    }

    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    private static Object results(Branch branch, List<Function<Branch, Object>> evaluators) {
        List<Object> results = new ArrayList<>();
        for (Function<Branch, Object> evaluator : evaluators) {
            Object result = evaluator.apply(branch);
            results.add(result == LuaValues.NIL ? false : result);
        }
        return new LuaValues.Table(results);
    }

    /** Forgets the watched keys and the queued commands. */
    void reset() {
        watchedVersions.clear();
        queuedCommands = null;
        queuedBytes = 0;
        hasRefusedCommand = false;
        failedWatches = 0;
    }
}
