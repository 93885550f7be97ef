package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.session.KeepAliveReply;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** The front end of a leader over a {@link FakeLog}, and clients with sessions at it. */
final class TestLeader {
    /** How far a test has put the clock forward. */
    long skippedNanos;

    final NodeClock clock = new NodeClock(() -> System.nanoTime() + skippedNanos);
    final FakeAdministration administration = new FakeAdministration();
    final FakeLog log;
    final ConnectedSessions sessions;
    final FrontEnd frontEnd;

    /** What happens to keep-alives: by default, their sessions are alive. */
    Consumer<KeepAliveReply> keepAlives = KeepAliveReply::alive;

    /** The host that new sessions name. */
    String host = "host";

    private long secrets;

    /** A connection with a session. */
    record Client(TestClient line, SessionId session, SessionSecret secret) {
        Response ask(Request request) {
            return line.ask(request);
        }

        Response.KeptAlive keepAlive() {
            return (Response.KeptAlive) ask(new Request.KeepAlive(session, List.of()));
        }

        Request.Acquire acquiring(long number, String name, LockMode mode) {
            return new Request.Acquire(
                    session,
                    number,
                    0,
                    true,
                    new LockRequest(new LockName(name), number, 0, "", mode));
        }

        Response acquire(long number, String name, LockMode mode) {
            return ask(acquiring(number, name, mode));
        }

        /** Counts a latch of 3 down by 1. */
        Response countDown(long number, String name) {
            return ask(new Request.CountDown(session, number, 0, new LockName(name), 3, 1));
        }

        Response resize(long number, String name, int permits) {
            return ask(
                    new Request.ResizeSemaphore(session, number, 0, new LockName(name), permits));
        }
    }

    TestLeader() {
        this(Formats.NEWEST, Long.MAX_VALUE);
    }

    TestLeader(FakeLog log) {
        this(log, Long.MAX_VALUE);
    }

    TestLeader(int format, long stateLimitBytes) {
        this(new FakeLog(), stateLimitBytes);
        log.apply(new Command.RaiseFormat(format));
    }

    private TestLeader(FakeLog log, long stateLimitBytes) {
        this.log = log;

        sessions = new ConnectedSessions(clock);
        frontEnd =
                new FrontEnd(
                        new FakeFacts(),
                        administration,
                        log,
                        clock,
                        sessions,
                        (session, reply) -> keepAlives.accept(reply),
                        stateLimitBytes);
        log.onApplied(applied -> applied.notices().forEach(frontEnd::deliver));
    }

    TestClient connect() {
        return connect(null);
    }

    TestClient connect(@Nullable Login login) {
        TestClient line = new TestClient(frontEnd);
        assertThat(line.ask(new Request.Hello(1, ProtocolLimits.NEWEST_VERSION, login)))
                .isInstanceOf(Response.Welcome.class);
        return line;
    }

    Request.OpenSession opening() {
        return new Request.OpenSession(
                new SessionSecret(1, ++secrets), 10_000, new ClientMetadata("c", host, 0));
    }

    Client open() {
        return open(connect());
    }

    Client open(TestClient line) {
        Request.OpenSession opening = opening();
        return new Client(
                line, ((Response.SessionOpened) line.ask(opening)).session(), opening.secret());
    }

    static ErrorCode code(Response response) {
        return ((Response.Refused) response).code();
    }
}
