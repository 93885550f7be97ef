package io.raftlock.server.raft.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

class LeadershipTransferTest {
    private static final String NO_LEADER = "";

    @Test
    void succeedsAlthoughTheEngineBrieflyForgetsTheSuccessor() {
        assertTrue(transferToN2(NO_LEADER, "n2", NO_LEADER, "n2"));
    }

    @Test
    void failsIfAnotherMemberTakesOver() {
        assertFalse(transferToN2(NO_LEADER, "n3"));
    }

    @Test
    void failsIfNobodyTakesOver() {
        assertFalse(transferToN2());
    }

    /** Transfers on a node that steps down at once, and then reports these leaders in turn. */
    private static boolean transferToN2(String... leaders) {
        Queue<String> reports = new ArrayDeque<>(List.of(leaders));
        LeadershipTransfer transfer =
                new LeadershipTransfer(
                        () -> Optional.ofNullable(reports.poll()).filter(id -> !id.isEmpty()));
        return transfer.transferTo("n2", new PeerId("127.0.0.1", 2), formerLeader(), () -> false);
    }

    private static Node formerLeader() {
        return (Node)
                Proxy.newProxyInstance(
                        Node.class.getClassLoader(),
                        new Class<?>[] {Node.class},
                        (proxy, method, arguments) ->
                                switch (method.getName()) {
                                    case "transferLeadershipTo" -> Status.OK();
                                    case "getNodeState" -> State.STATE_FOLLOWER;
                                    case "isLeader" -> false;
                                    default -> throw new AssertionError(method);
                                });
    }
}
