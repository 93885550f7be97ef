package io.raftlock.client;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.Transport;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.memory.MemoryLog;
import io.raftlock.server.simulation.Scheduler;
import io.raftlock.server.simulation.VirtualNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The nodes of a cluster and the network to them, as a test scripts them: who leads, which messages
 * arrive and when, and canned answers. Whichever node leads is served by the one {@link
 * VirtualServer}. All on the loop.
 */
final class ScriptedCluster implements Transport, Scheduler {
    /** The server's ways of saying that a client has broken the protocol. */
    private static final Set<ErrorCode> VIOLATIONS =
            Set.of(ErrorCode.ALREADY_COMPLETED, ErrorCode.MALFORMED, ErrorCode.TOO_MANY_REQUESTS);

    private static final Pattern ANSWERED_UP_TO = Pattern.compile("answeredUpTo=\\d+");

    /** The call id of requests that no client has sent. */
    private static final long UNASKED = -1;

    final VirtualServer server;

    /** Where clients have broken the protocol. */
    final List<String> violations = new ArrayList<>();

    final List<Request> received = new ArrayList<>();
    final List<HostPort> connects = new ArrayList<>();

    /** When the last of {@link #received} arrived. */
    long lastArrivalNanos;

    /** The most that come with a grant. The server gives few if the log entry is nearly full. */
    int spareTokens = Integer.MAX_VALUE;

    /** How many requests clients sent, whether they arrived or not. */
    int sent;

    final List<Node> nodes = new ArrayList<>();

    /** Says of each request whether it arrives. */
    Predicate<Request> requestArrives = request -> true;

    /** No request arrives on a connection that is attached to one of these. */
    Set<SessionId> cutOffSessions = Set.of();

    /** Says of each response, with whether it is a push, whether it arrives. */
    BiPredicate<Response, Boolean> responseArrives = (response, push) -> true;

    /** Says of each request whether it waits on its way until {@link #letRequestsGo}. */
    Predicate<Request> requestWaits = request -> false;

    /** Says of each response, with whether it is a push, whether it waits likewise. */
    BiPredicate<Response, Boolean> responseWaits = (response, push) -> false;

    /** Says how much longer than the others a request is on its way; others may overtake it. */
    ToLongFunction<Request> extraNanos = request -> 0;

    /** Answers in place of the cluster, or null. */
    Function<Request, Response> answersInstead = request -> null;

    private final Loop loop;
    private final long latencyNanos;
    private final List<Runnable> waitingRequests = new ArrayList<>();
    private final List<Runnable> waitingResponses = new ArrayList<>();

    /** What was asked for under each session and number. */
    private final Map<List<?>, String> contents = new HashMap<>();

    /** Null while nobody leads. */
    private Node leader;

    /** The term of the last election. */
    private long term = 1;

    final class Node {
        final HostPort address;
        ClusterIdentity identity = ClusterIdentity.UNKNOWN;
        final List<Request> received = new ArrayList<>();
        boolean up = true;
        boolean silent;

        /** No packet comes through, not even the first. */
        boolean unreachable;

        /** The extra time that connecting takes, as for a TLS handshake with a busy node. */
        Duration connectDelay = Duration.ZERO;

        /** Leads no more and does not know it: whatever it proposes gets no majority. */
        boolean deposed;

        /** Whom it names as the leader, or null for the one who leads. */
        String hint;

        /** Whether the server's pushes go out on its connections. */
        private boolean hasServer;

        /** The last term in which it has led. */
        private long ledTerm;

        final List<Wire> connections = new ArrayList<>();

        Node(HostPort address) {
            this.address = address;
        }

        /** Says to all who are connected who leads. */
        void nameLeader() {
            ResponseFrame push = new ResponseFrame(ResponseFrame.PUSH, route());
            connections.stream().filter(wire -> wire.isGreeted).forEach(wire -> wire.deliver(push));
        }

        /** A follower does not relay, so that a test decides which connection a request takes. */
        private Response.Route route() {
            return this == leader || deposed
                    ? new Response.Route(ledTerm, address.toString(), true, false)
                    : new Response.Route(term, namedLeader(), false, false);
        }

        private String namedLeader() {
            String known = leader == null ? "" : leader.address.toString();
            return hint == null ? known : hint;
        }

        private Response notLeader() {
            return new Response.NotLeader(namedLeader());
        }

        private Response answerWithoutMajority(Request request) {
            if (!deposed) {
                return notLeader();
            }
            return request instanceof Request.Describe || request instanceof Request.DescribeCaller
                    ? new Response.NotLeader("")
                    : new Response.Unknown("no majority answered");
        }
    }

    /**
     * @param latencyNanos of each message
     */
    ScriptedCluster(Loop loop, long latencyNanos) {
        this.loop = loop;
        this.latencyNanos = latencyNanos;
        server = new VirtualServer(this);
        for (int port = 1; port <= 3; port++) {
            nodes.add(new Node(new HostPort("10.0.0." + port, port)));
        }
        leader = nodes.get(0);
        leader.ledTerm = term;
        leader.hasServer = true;
    }

    String[] endpoints() {
        return nodes.stream().map(node -> node.address.toString()).toArray(String[]::new);
    }

    static Response refused(ErrorCode code) {
        return new Response.Refused(code, "says the script");
    }

    // Faults.

    /** The node is gone, as after kill -9; if it led, nobody leads until {@link #elect}. */
    void kill(int node) {
        nodes.get(node).up = false;
        closeConnections(nodes.get(node));
        if (leader == nodes.get(node)) {
            elect(-1);
        }
    }

    void restart(int node) {
        nodes.get(node).up = true;
    }

    /** Starts one more node, which does not lead. Returns its number. */
    int add(String address) {
        nodes.add(new Node(HostPort.parse(address)));
        return nodes.size() - 1;
    }

    void killAll() {
        for (int node = 0; node < nodes.size(); node++) {
            kill(node);
        }
    }

    /**
     * Ends the leader's term. It tells its clients so, unless it is deposed unawares.
     *
     * @param node that leads from now on, or -1 for none
     */
    void elect(int node) {
        Node former = leader;
        Node next = node < 0 ? null : nodes.get(node);
        // A leader that steps down may know its successor, unless that is itself.
        leader = next == former ? null : next;
        term += next == null ? 0 : 1;
        if (former != null) {
            former.hasServer = !former.deposed;
            server.node().log().follow();
            former.hasServer = false;
            if (!former.deposed) {
                former.nameLeader();
            }
        }
        leader = next;
        if (leader != null) {
            leader.hasServer = true;
            leader.ledTerm = term;
            server.node().log().lead();
            leader.nameLeader();
        }
    }

    /** Gives all requests of that kind this answer until {@link #answersInstead} is set anew. */
    void answers(Class<? extends Request> kind, Response canned) {
        answersInstead = request -> kind.isInstance(request) ? canned : null;
    }

    /** Has no time for requests of these kinds until {@link #answersInstead} is set anew. */
    @SafeVarargs
    final void putsOff(Class<? extends Request>... kinds) {
        answersInstead =
                request ->
                        Stream.of(kinds).anyMatch(kind -> kind.isInstance(request))
                                ? new Response.Refused(ErrorCode.BUSY, "later")
                                : null;
    }

    void cutConnections() {
        nodes.forEach(this::closeConnections);
    }

    private void closeConnections(Node node) {
        List<Wire> open = new ArrayList<>(node.connections);
        open.forEach(Wire::breakOff);
    }

    /** Nothing arrives at the nodes or from them, and no connection breaks. */
    void fallSilent() {
        nodes.forEach(node -> node.silent = true);
    }

    void speakAgain() {
        nodes.forEach(node -> node.silent = false);
    }

    /** What waits on its way to the cluster arrives now, in order; later requests do not wait. */
    void letRequestsGo() {
        requestWaits = request -> false;
        letGo(waitingRequests);
    }

    /** What waits on its way to clients goes on now, in order; later responses do not wait. */
    void letResponsesGo() {
        responseWaits = (response, push) -> false;
        letGo(waitingResponses);
    }

    private static void letGo(List<Runnable> waiting) {
        List<Runnable> going = List.copyOf(waiting);
        waiting.clear();
        going.forEach(Runnable::run);
    }

    int connections() {
        return nodes.stream().mapToInt(node -> node.connections.size()).sum();
    }

    int waitingResponses() {
        return waitingResponses.size();
    }

    /** The cluster forgets everything, as if all disks were replaced. Numbers start again, too. */
    void wipe() {
        cutConnections();
        server.node().log().follow();
        server.startEmpty();
        contents.clear();
    }

    /** Sends a canned push to the client of that session. */
    void push(SessionId session, Response response) {
        ResponseFrame push = new ResponseFrame(ResponseFrame.PUSH, response);
        leader.connections.stream()
                .filter(wire -> session.equals(wire.session))
                .forEach(wire -> wire.deliver(push));
    }

    // What tests ask.

    long count(Class<? extends Request> kind) {
        return received.stream().filter(kind::isInstance).count();
    }

    /** Returns what of that kind arrived, in order. */
    <T extends Request> List<T> received(Class<T> kind) {
        return received.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    // The network.

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        if (delayNanos == 0) {
            loop.execute(task);
        } else {
            loop.schedule(task, delayNanos);
        }
    }

    @Override
    public Connection connect(HostPort address, Listener listener) {
        connects.add(address);
        Wire connection = new Wire(listener);
        long delayNanos =
                nodes.stream()
                        .filter(node -> node.address.equals(address))
                        .mapToLong(node -> node.connectDelay.toNanos())
                        .sum();
        schedule(() -> connection.open(address), latencyNanos + delayNanos);
        return connection;
    }

    final class Wire implements Connection {
        private Listener listener;
        private Node node;
        private boolean closed;
        private boolean isGreeted;
        private long lastCallId;
        private VirtualNode<MemoryLog>.Connection served;
        private SessionId session;

        /** A keep-alive may follow Attach at once. */
        private SessionId attaching;

        private int underWay;

        Wire(Listener listener) {
            this.listener = listener;
        }

        private void open(HostPort address) {
            if (closed
                    || nodes.stream().anyMatch(n -> n.unreachable && n.address.equals(address))) {
                return;
            }
            node =
                    nodes.stream()
                            .filter(each -> each.address.equals(address) && each.up)
                            .findFirst()
                            .orElse(null);
            if (node == null) {
                closed = true;
                listener.closed("refused");
            } else {
                node.connections.add(this);
                served = server.node().accept(this::fromServer, this::breakOff);
                listener.connected();
            }
        }

        @Override
        public void send(RequestFrame frame) {
            if (frame.callId() <= lastCallId || frame.group() != 0) {
                violations.add("call id used twice, or wrong group: " + frame);
            }
            if (lastCallId == 0 && !(frame.request() instanceof Request.Hello)) {
                violations.add("no greeting before " + frame);
            }
            if (frame.request() instanceof Request.Attach attach) {
                attaching = attach.session();
            } else if (frame.request() instanceof Request.Numbered numbered) {
                checkAttached(numbered.session(), frame);
                checkNumbers(numbered);
            } else if (frame.request() instanceof Request.KeepAlive keepAlive
                    && !keepAlive.session().equals(attaching)) {
                checkAttached(keepAlive.session(), frame);
            }
            lastCallId = frame.callId();
            sent++;
            underWay++;
            schedule(
                    () -> {
                        if (requestWaits.test(frame.request())) {
                            waitingRequests.add(() -> arrive(frame));
                        } else {
                            arrive(frame);
                        }
                    },
                    latencyNanos + extraNanos.applyAsLong(frame.request()));
        }

        private void checkAttached(SessionId named, RequestFrame frame) {
            if (!named.equals(session)) {
                violations.add("not attached: " + frame);
            }
        }

        private void checkNumbers(Request.Numbered request) {
            if (request.answeredUpTo() >= request.number() || request.answeredUpTo() < 0) {
                violations.add("answeredUpTo is not below the number: " + request);
            }
            // A retry may know more answers than the first try did.
            String content = ANSWERED_UP_TO.matcher(request.toString()).replaceFirst("");
            String first =
                    contents.putIfAbsent(List.of(request.session(), request.number()), content);
            if (first != null && !first.equals(content)) {
                violations.add(
                        "another request under a used number: " + request + " after " + first);
            }
        }

        private void arrive(RequestFrame frame) {
            boolean isCutOff = session != null && cutOffSessions.contains(session);
            if (node.up && !node.silent && !isCutOff && requestArrives.test(frame.request())) {
                received.add(frame.request());
                node.received.add(frame.request());
                lastArrivalNanos = loop.nanoTime();
                serve(frame);
            }
            underWay--;
            closeAtServer();
        }

        private void serve(RequestFrame frame) {
            Request request = frame.request();
            Response canned = answersInstead.apply(request);
            if (canned != null) {
                deliver(new ResponseFrame(frame.callId(), canned));
            } else if (request instanceof Request.Hello) {
                isGreeted = true;
                deliver(new ResponseFrame(ResponseFrame.PUSH, node.identity));
                deliver(new ResponseFrame(ResponseFrame.PUSH, node.route()));
                served.receive(frame);
            } else if (request instanceof Request.StandBy) {
                answerForServer(frame, node.route());
            } else if (request instanceof Request.Relay) {
                answerForServer(
                        frame, node.route().leads() ? new Response.Done() : node.notLeader());
            } else if (node == leader || request instanceof Request.Authenticate) {
                served.receive(frame);
            } else {
                answerForServer(frame, node.answerWithoutMajority(request));
            }
        }

        private void answerForServer(RequestFrame frame, Response response) {
            deliver(new ResponseFrame(frame.callId(), response));
            // The server would close the connection as idle.
            served.receive(new RequestFrame(0, UNASKED, new Request.DescribeRedisPort()));
        }

        /** Passes on what the server writes, as if this connection's node had. */
        private void fromServer(ResponseFrame frame) {
            Response response = frame.response();
            if (frame.callId() == UNASKED
                    || (frame.isPush() && !node.hasServer)
                    || response instanceof Response.Route
                    || response instanceof ClusterIdentity) {
                return;
            }
            if (response instanceof Response.Welcome welcome) {
                response = new Response.Welcome(welcome.version(), node.address.toString());
            } else if (response instanceof Response.NotLeader) {
                response = node.notLeader();
            } else if (response instanceof Response.Granted granted) {
                response = withFewerSpareTokens(granted);
            } else if (response instanceof Response.Refused refused
                    && VIOLATIONS.contains(refused.code())) {
                violations.add(refused.toString());
            }
            deliver(new ResponseFrame(frame.callId(), response, frame.members()));
        }

        private Response withFewerSpareTokens(Response.Granted granted) {
            Response.Grant grant = granted.grant();
            return new Response.Granted(
                    new Response.Grant(
                            grant.number(),
                            grant.token(),
                            grant.deadlineMillis(),
                            grant.firstSpare(),
                            Math.min(grant.spareTokens(), spareTokens)),
                    granted.clockMillis());
        }

        void deliver(ResponseFrame frame) {
            if (node.silent || !responseArrives.test(frame.response(), frame.isPush())) {
                return;
            }
            if (responseWaits.test(frame.response(), frame.isPush())) {
                waitingResponses.add(() -> goOn(frame));
            } else {
                goOn(frame);
            }
        }

        private void goOn(ResponseFrame frame) {
            schedule(
                    () -> {
                        if (!closed) {
                            noteSession(frame.response());
                            listener.received(frame);
                        }
                    },
                    latencyNanos);
        }

        private void noteSession(Response response) {
            if (response instanceof Response.SessionOpened opened) {
                session = opened.session();
            } else if (response instanceof Response.Attached attached) {
                session = attached.session();
            }
        }

        void breakOff() {
            node.connections.remove(this);
            closeAtServer();
            if (!closed) {
                schedule(
                        () -> {
                            if (!closed) {
                                closed = true;
                                listener.closed("connection reset");
                            }
                        },
                        latencyNanos);
            }
        }

        @Override
        public void close() {
            closed = true;
            // The server's timers must not keep a closed client in memory.
            listener = null;
            if (node != null) {
                node.connections.remove(this);
                closeAtServer();
            }
        }

        /** What was sent before the connection ended may still arrive. */
        private void closeAtServer() {
            if (underWay == 0 && !node.connections.contains(this)) {
                served.close();
            }
        }
    }
}
