package io.raftlock.server.redis;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.LockName;
import io.raftlock.server.wire.ConnectionLog;
import io.raftlock.server.wire.LingeringClose;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs one connection's commands, and replies in order. A command starts once all earlier commands
 * on its keys have completed.
 */
final class RedisConnection extends SimpleChannelInboundHandler<RespDecoder.Command> {
    static final ConnectionLog CLOSE_LOG = new ConnectionLog("Redis port");

    /** How many of the oldest unanswered commands are eligible to start. */
    private static final int PIPELINE_WINDOW = 128;

    /**
     * The window shrinks by one for this many unsent commands of the same host. Its connections
     * thus share the way to the leader evenly, and a burst waits in them, where no timeout runs.
     */
    private static final int UNSENT_PER_PLACE = 8;

    /** The time slice after which the thread yields to other connections. */
    private static final long TIME_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * How many commands in a row may overflow the backlog before reading pauses. Reading resumes
     * once all commands have been answered.
     */
    private static final int MAX_CONSECUTIVE_REFUSALS = 4_096;

    private static final String TOO_LARGE =
            "a command may have at most %s bytes and %s words, or %s bytes if it runs a script: raft-lock keeps locks and is not a cache"
                    .formatted(
                            RespDecoder.MAX_COMMAND_BYTES,
                            RespDecoder.MAX_WORDS,
                            RespDecoder.MAX_EVAL_BYTES);

    /**
     * An entry in the reply queue, normally for one command. If {@code command} is null, the slot
     * represents either {@code count} consecutive commands that did not fit in the backlog, or the
     * end of the connection.
     */
    private static final class Slot {
        final RespDecoder.@Nullable Command command;
        final int size;
        long planBytes;
        long arrivalNanos;
        int count = 1;
        String nextCommand = "";
        @Nullable Task task;
        @Nullable Reply reply;
        boolean isRefused;

        /**
         * The temporary refusal that an earlier command received while this one was queued, or
         * null.
         */
        @Nullable Refusal earlierRefusal;

        /** Whether the connection ends here, after the reply if there is one. */
        boolean isLast;

        Slot(RespDecoder.@Nullable Command command, int size) {
            this.command = command;
            this.size = size;
        }
    }

    private final Channel channel;
    private final Commands commands;

    /** This connection's share of the node's limit on unanswered commands. */
    private final Backlog.Share backlog;

    /** The earliest time at which a command that is read now can have arrived. */
    private final LongSupplier arrivalNanos;

    private final RedisMetrics metrics;
    private final ArrayDeque<Slot> unansweredSlots = new ArrayDeque<>();
    private final Queue<Slot> unstartedSlots = new ArrayDeque<>();
    private final Set<LockName> keysInUse = new HashSet<>();
    private final CompletableFuture<Void> allRepliesWritten = new CompletableFuture<>();
    private boolean isExclusiveTaskRunning;
    private boolean isEnding;
    private boolean isAdvancing;
    private boolean needsAnotherPass;
    private boolean hasYielded;

    /** Whether a MULTI has been read without its EXEC or DISCARD. */
    private boolean isReadingMulti;

    RedisConnection(
            Channel channel,
            Commands commands,
            Backlog.Share backlog,
            RedisMetrics metrics,
            LongSupplier arrivalNanos) {
        this.arrivalNanos = arrivalNanos;
        this.channel = channel;
        this.commands = commands;
        this.backlog = backlog;
        this.metrics = metrics;
        channel.closeFuture().addListener(closed -> inputEnded());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, RespDecoder.Command command) {
        if (isEnding) {
            return;
        }
        int size = Backlog.sizeOf(command);
        Reply backlogError = backlog.add(size);
        String name = command.words().isEmpty() ? "" : Words.upper(command.words().get(0));
        Slot newestSlot = unansweredSlots.peekLast();
        if (newestSlot != null) {
            newestSlot.nextCommand = name;
        }
        if (backlogError == null) {
            isReadingMulti =
                    name.equals("MULTI")
                            || (isReadingMulti && !name.equals("EXEC") && !name.equals("DISCARD"));
            Slot slot = new Slot(command, size);
            slot.arrivalNanos = arrivalNanos.getAsLong();
            unansweredSlots.add(slot);
            unstartedSlots.add(slot);
            return;
        }
        if (backlogError instanceof Reply.Failure failure
                && failure.line().startsWith(Refusal.POLICY)) {
            metrics.recordPolicyRefusal(commands.host(), new Refusal(failure.line()));
        }
        if (isReadingMulti || Multi.changesContext(name)) {
            // If only this command were refused, later ones would run without a WATCH, as a partial
            // transaction, or in the wrong database.
            end(backlogError);
            return;
        }
        if (newestSlot != null && newestSlot.command == null) {
            newestSlot.count++;
            if (newestSlot.count > MAX_CONSECUTIVE_REFUSALS) {
                channel.config().setAutoRead(false);
            }
        } else {
            Slot refusedSlot = new Slot(null, 0);
            refusedSlot.reply = backlogError;
            unansweredSlots.add(refusedSlot);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        advance();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        advance();
    }

    String host() {
        return commands.host();
    }

    boolean changesPlainKeys() {
        return commands.changesPlainKeys();
    }

    /** Replies with an error after all earlier replies, and closes the connection. */
    void endWith(String error) {
        end(new Reply.Failure(error));
    }

    /** Reads no further command, and closes the connection after the replies to earlier ones. */
    void endAfterReplies() {
        end(null);
    }

    /** Notifies a subscribed connection if the master has changed. */
    void publishSwitch(HostPort master) {
        Reply switchMessage =
                isEnding || !unansweredSlots.isEmpty() ? null : commands.switchMessage(master);
        if (switchMessage != null) {
            push(switchMessage);
        }
    }

    /** Sends a message that is repeated later, so it is dropped if the client is not reading. */
    void publishWakeUp(Reply message) {
        if (!isEnding && channel.isWritable()) {
            push(message);
        }
    }

    private void push(Reply message) {
        ByteBuf out = channel.alloc().ioBuffer();
        Reply.write(out, commands.version(), message);
        channel.writeAndFlush(out);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded();
        }
    }

    /**
     * Handles end of input. Commands already received still run, because a client may send a
     * release and exit without waiting for the reply.
     */
    private void inputEnded() {
        commands.abandonWaits();
        end(null);
        // Close as soon as the replies are written. With a LingeringClose, a short-lived connection
        // would go on counting against the connection limit.
        allRepliesWritten.thenRun(() -> channel.close());
    }

    private void end(@Nullable Reply finalReply) {
        if (!isEnding) {
            isEnding = true;
            Slot slot = new Slot(null, 0);
            slot.reply = finalReply;
            slot.isLast = true;
            unansweredSlots.add(slot);
        }
        advance();
    }

    /**
     * Starts ready commands and writes replies. A command may complete as soon as it starts, which
     * calls this method again. Such a nested call only requests another pass of the loop.
     */
    private void advance() {
        needsAnotherPass = true;
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        long sliceEndNanos = System.nanoTime() + TIME_SLICE_NANOS;
        try {
            while (needsAnotherPass) {
                needsAnotherPass = false;
                startReadyCommands(sliceEndNanos);
                writeReplies();
            }
        } finally {
            isAdvancing = false;
        }
    }

    /**
     * Starts the commands that are ready. Starts none while the client is not reading, because a
     * reply can be larger than its command.
     */
    private void startReadyCommands(long sliceEndNanos) {
        boolean isBlocked = channel.isActive() && !channel.isWritable();
        if (unstartedSlots.isEmpty() || isExclusiveTaskRunning || hasYielded || isBlocked) {
            return;
        }
        Slot oldestUnansweredSlot = unansweredSlots.peek();
        int window = PIPELINE_WINDOW - commands.unsentCalls() / UNSENT_PER_PLACE;
        int room =
                Math.max(
                        oldestUnansweredSlot == unstartedSlots.peek() ? 1 : 0,
                        window - (unansweredSlots.size() - unstartedSlots.size()));
        Set<LockName> blockedKeys = new HashSet<>(keysInUse);
        for (Slot next : firstUnstarted(room)) {
            if (next.task == null && !backlog.hasRoomForPlans()) {
                return;
            }
            if (next.task == null && System.nanoTime() - sliceEndNanos > 0) {
                hasYielded = true;
                channel.eventLoop().schedule(this::resume, 0, TimeUnit.NANOSECONDS);
                return;
            }
            Task task = next.task == null ? parse(next) : next.task;
            next.task = task;
            boolean isReady =
                    task.isExclusive()
                            ? next == oldestUnansweredSlot
                            : Collections.disjoint(blockedKeys, task.keys());
            blockedKeys.addAll(task.keys());
            if (isReady && unstartedSlots.remove(next)) {
                start(next, task);
            }
            if (task.isExclusive()) {
                return;
            }
        }
    }

    /**
     * Returns the oldest unstarted commands. The list is a copy, because a command may complete as
     * soon as it starts and change the queue.
     */
    private List<Slot> firstUnstarted(int limit) {
        List<Slot> oldestSlots = new ArrayList<>();
        for (Iterator<Slot> slots = unstartedSlots.iterator();
                slots.hasNext() && oldestSlots.size() < limit; ) {
            oldestSlots.add(slots.next());
        }
        return oldestSlots;
    }

    private void resume() {
        hasYielded = false;
        advance();
    }

    private Task parse(Slot slot) {
        if (slot.command == null || slot.command.words().isEmpty()) {
            commands.recordUnparsedCommand();
            return Task.failed(Refusal.byPolicy(TOO_LARGE));
        }
        List<String> words = slot.command.words();
        return commands.onceAuthenticated(words.get(0), () -> parseAndCount(slot, words));
    }

    private Task parseAndCount(Slot slot, List<String> words) {
        Function<Refusal, Reply> refusalReply = Refusal::reply;
        try {
            Task task = commands.parse(words, slot.nextCommand, slot.arrivalNanos);
            refusalReply = task.refusalReply();
            backlog.addPlan(task.planBytes());
            slot.planBytes = task.planBytes();
            return task;
        } catch (RuntimeException failure) {
            return Task.failed(failure).withRefusalReply(refusalReply);
        }
    }

    private void release(Slot slot) {
        backlog.remove(slot.size);
        backlog.removePlan(slot.planBytes);
    }

    private void start(Slot slot, Task task) {
        isExclusiveTaskRunning = task.isExclusive();
        keysInUse.addAll(task.keys());
        CompletableFuture.completedFuture(task)
                .thenCompose(
                        started ->
                                slot.earlierRefusal != null && task.needsLeader()
                                        ? CompletableFuture.failedFuture(slot.earlierRefusal)
                                        : started.work().get())
                .whenComplete((reply, failure) -> onCompleted(slot, task, reply, failure));
    }

    private void onCompleted(
            Slot slot, Task task, @Nullable Reply reply, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        isExclusiveTaskRunning &= !task.isExclusive();
        task.keys().forEach(keysInUse::remove);
        if (cause instanceof Refusal refusal) {
            slot.isRefused = true;
            slot.reply = task.refusalReply().apply(refusal);
            if (refusal.isTemporary() && slot.earlierRefusal == null) {
                // Fail the queued commands too. Otherwise each would wait for its own timeout, and
                // run long after its sender gave up.
                unstartedSlots.forEach(waiting -> waiting.earlierRefusal = refusal);
            }
            if (refusal.isByPolicy()) {
                metrics.recordPolicyRefusal(commands.host(), refusal);
            }
        } else {
            slot.reply = reply;
        }
        if (slot.reply == null && !(cause instanceof HangUp)) {
            metrics.unknown.incrementAndGet();
            CLOSE_LOG.note(
                    channel,
                    cause instanceof UnknownOutcome
                            ? String.valueOf(cause.getMessage())
                            : "a command failed with " + cause);
        }
        boolean hangsUp = Reply.HANG_UP.equals(slot.reply);
        if (hangsUp && cause != null) {
            CLOSE_LOG.note(channel, String.valueOf(cause.getMessage()));
        }
        if (slot.reply == null || hangsUp || commands.hasQuit()) {
            slot.isLast = true;
            isEnding = true;
            // An unstarted command may precede this one, and will now never get a reply. Mark such
            // commands as last, or writeReplies would wait for them forever.
            unstartedSlots.forEach(dropped -> dropped.isLast = true);
            unstartedSlots.clear();
        }
        advance();
    }

    private void writeReplies() {
        Slot next = unansweredSlots.peek();
        if (next == null || (next.reply == null && !next.isLast)) {
            return;
        }
        ByteBuf out = channel.alloc().ioBuffer();
        boolean isLast = false;
        while (!isLast && next != null && (next.reply != null || next.isLast)) {
            unansweredSlots.remove();
            release(next);
            isLast = next.isLast;
            write(next, out);
            next = unansweredSlots.peek();
        }
        ChannelFuture written = channel.writeAndFlush(out);
        if (isLast) {
            discardRemaining();
            written.addListener(done -> beginLingeringClose());
        } else {
            if (!channel.config().isAutoRead()
                    && channel.isWritable()
                    && unansweredSlots.isEmpty()) {
                channel.config().setAutoRead(true);
            }
            needsAnotherPass = true;
        }
    }

    private void beginLingeringClose() {
        allRepliesWritten.complete(null);
        LingeringClose.begin(channel);
    }

    private void write(Slot slot, ByteBuf out) {
        if (slot.reply != null) {
            (slot.isRefused || slot.reply instanceof Reply.Failure ? metrics.refused : metrics.done)
                    .addAndGet(slot.count);
            for (int i = 0; i < slot.count; i++) {
                Reply.write(out, commands.version(), slot.reply);
            }
        }
    }

    /** Discards the remaining commands. Those that have not started never run. */
    private void discardRemaining() {
        isEnding = true;
        unstartedSlots.clear();
        unansweredSlots.forEach(this::release);
        unansweredSlots.clear();
        commands.abandonWaits();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof CorruptedFrameException) {
            CLOSE_LOG.note(channel, String.valueOf(cause.getMessage()));
            endWith("ERR Protocol error: " + cause.getMessage());
        } else if (cause instanceof IOException) {
            channel.close();
        } else {
            CLOSE_LOG.close(channel, cause.toString());
        }
    }
}
