package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotExecutorImpl;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotCopier;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.stream.Stream;

/**
 * All private members of JRaft that the server uses. They are looked up together, so that a version
 * of JRaft that lacks one fails at startup, and not during an election or a snapshot transfer.
 */
@SuppressWarnings("ImmutableEnumChecker") // A member does not change once it is accessible.
enum PrivateMember {
    WRITE_LOCK(NodeImpl.class, "writeLock"),
    TERM(NodeImpl.class, "currTerm"),
    LAST_LEADER_TIMESTAMP(NodeImpl.class, "lastLeaderTimestamp"),
    VOTE_TIMER(NodeImpl.class, "voteTimer"),
    HANDLE_ELECTION_TIMEOUT(NodeImpl.class, "handleElectionTimeout()"),
    HANDLE_VOTE_TIMEOUT(NodeImpl.class, "handleVoteTimeout()"),
    BALLOT_BOX(NodeImpl.class, "ballotBox"),
    COMMIT_INDEX(BallotBox.class, "lastCommittedIndex"),
    LOG_MANAGER(NodeImpl.class, "logManager"),
    LAST_LOG_INDEX(LogManagerImpl.class, "lastLogIndex"),
    FSM_CALLER(NodeImpl.class, "fsmCaller"),
    APPLIED_INDEX(FSMCallerImpl.class, "lastAppliedIndex"),
    APPLYING_INDEX(FSMCallerImpl.class, "applyingIndex"),
    SNAPSHOT_EXECUTOR(NodeImpl.class, "snapshotExecutor"),
    SNAPSHOT_INDEX(SnapshotExecutorImpl.class, "lastSnapshotIndex"),
    COPIER_FUTURE(LocalSnapshotCopier.class, "future"),
    RESPONSE_POOL(AbstractClientService.class, "rpcExecutor"),
    RPC_CLOSURE_POOL(RpcUtils.class, "RPC_CLOSURE_EXECUTOR"),
    INTERNAL_CLOSURE_POOL(
            nested(ThreadPoolsFactory.class, "InternalClosureExecutorHolder"), "INSTANCE");

    private final AccessibleObject member;

    PrivateMember(Class<?> owner, String name) {
        try {
            member =
                    name.endsWith("()")
                            ? owner.getDeclaredMethod(name.replace("()", ""))
                            : owner.getDeclaredField(name);
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException("this version of JRaft is not supported", missing);
        }
        member.setAccessible(true);
    }

    private static Class<?> nested(Class<?> outer, String name) {
        return Stream.of(outer.getDeclaredClasses())
                .filter(inner -> inner.getSimpleName().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Looks up all members, or throws {@link IllegalStateException}. */
    static void resolveAll() {
        try {
            PrivateMember[] _ = values();
        } catch (LinkageError missing) {
            throw new IllegalStateException("this version of JRaft is not supported", missing);
        }
    }

    Object get(@Nullable Object owner) {
        try {
            return ((Field) member).get(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    long getLong(Object owner) {
        return ((Number) get(owner)).longValue();
    }

    void set(Object owner, Object value) {
        try {
            ((Field) member).set(owner, value);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    void invoke(Object owner) {
        try {
            ((Method) member).invoke(owner);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("the engine failed in " + member, failure);
        }
    }
}
