package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.relay.RelayHost;
import io.raftlock.server.relay.TestWires;
import io.raftlock.server.wire.BufferBudget;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The front ends of a leader and a follower with a relay link in memory, and their clients. */
final class TestRelay {
    static final int MAX_STREAMS = 3;

    final TestWires wires = new TestWires();
    final TestLeader leader = new TestLeader();
    final TestLeader follower = new TestLeader();
    private final RelayHost accepting;
    private final RelayHost dialing;

    TestRelay(boolean isEncrypted) {
        wires.isEncrypted = isEncrypted;
        follower.log.setLeadership(new Leadership("FOLLOWER", 1, false, "n2"));
        accepting = leader.frontEnd.enableRelays(MAX_STREAMS, BufferBudget.OF_PROCESS);
        leader.frontEnd.leaderStarted(1);
        wires.acceptor.listener = accepting.accepted(wires.acceptor);
        dialing = follower.frontEnd.enableRelays(MAX_STREAMS, BufferBudget.OF_PROCESS);
        wires.dialer.listener = dialing.dialed("n2", wires.dialer, /* isShared= */ true);
        settle();
    }

    /** Adds a link that belongs to the calling thread. */
    TestWires dialOwnLink() {
        TestWires own = new TestWires();
        own.acceptor.listener = accepting.accepted(own.acceptor);
        own.dialer.listener = dialing.dialed("n2", own.dialer, /* isShared= */ false);
        own.settle();
        return own;
    }

    void settle() {
        wires.settle();
        leader.frontEnd.flush();
        wires.settle();
    }

    /** Returns a connection to the leader that its client has begun to use. */
    Line direct(long move) {
        return new Line(leader, "").greet(null).use(move);
    }

    /** Returns a connection to the follower that its client has begun to use. */
    Line relayed(long move) {
        return new Line(follower, "").greet(null).use(move);
    }

    /** A client's connection, which uses TLS if it has a certificate. */
    final class Line implements ClientChannel {
        final List<Response> pushes = new ArrayList<>();
        final ClientConnection served;
        boolean isSpare;
        boolean isBacklogged;

        private final String certificateName;
        private final Map<Long, Response> answers = new HashMap<>();
        private long lastCall;

        Line(TestLeader node, String certificateName) {
            this.certificateName = certificateName;
            served = node.frontEnd.open(this, () -> {}, () -> {});
        }

        Line greet(Login login) {
            assertThat(ask(new Request.Hello(1, ProtocolLimits.NEWEST_VERSION, login)))
                    .isInstanceOf(Response.Welcome.class);
            pushes.removeIf(Response.ClusterIdentity.class::isInstance);
            return this;
        }

        Line use(long move) {
            assertThat(ask(new Request.Relay(1, move))).isEqualTo(new Response.Done());
            pushes.clear();
            return this;
        }

        /** Returns the id of the call. Nothing crosses the link before {@link #settle}. */
        long send(Request request) {
            served.received(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, ++lastCall, request));
            served.allRead();
            return lastCall;
        }

        /** Returns null if there is no answer yet. */
        Response ask(Request request) {
            return answerTo(send(request));
        }

        Response answerTo(long call) {
            settle();
            return answers.get(call);
        }

        /** Whether requests reach the leader. The follower would refuse this one. */
        boolean reachesLeader() {
            return !(ask(new Request.DescribeCaller("")) instanceof Response.NotLeader);
        }

        @Override
        public String address() {
            return "the client's address";
        }

        @Override
        public String certificateName() {
            return certificateName;
        }

        @Override
        public boolean isEncrypted() {
            return !certificateName.isEmpty();
        }

        @Override
        public void setSpare(boolean spare) {
            isSpare = spare;
        }

        @Override
        public void add(ResponseFrame frame) {
            if (frame.isPush()) {
                pushes.add(frame.response());
            } else {
                assertThat(answers.put(frame.callId(), frame.response())).isNull();
            }
        }

        @Override
        public boolean isBacklogged() {
            return isBacklogged;
        }

        @Override
        public void flush() {}

        @Override
        public void flushNow() {}

        @Override
        public Runnable schedule(Runnable task, long delayMillis) {
            return wires.dialer.schedule(task, delayMillis);
        }

        @Override
        public void close() {
            schedule(served::closed, 0);
        }
    }
}
