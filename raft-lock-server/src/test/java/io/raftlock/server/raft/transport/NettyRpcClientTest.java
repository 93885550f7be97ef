package io.raftlock.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.CliRequests.ResetPeerRequest;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.Patience;
import io.raftlock.server.Stopwatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

class NettyRpcClientTest {
    private static final Endpoint SELF = new Endpoint("127.0.0.1", 1);
    private static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(1).build();
    private static final GetFileRequest GET_FILE =
            GetFileRequest.newBuilder()
                    .setReaderId(1)
                    .setFilename("f")
                    .setCount(1)
                    .setOffset(0)
                    .build();
    private static final GetFileResponse FILE =
            GetFileResponse.newBuilder().setEof(true).setData(ByteString.EMPTY).build();
    private static final AppendEntriesRequest HEARTBEAT =
            AppendEntriesRequest.newBuilder()
                    .setGroupId("g")
                    .setServerId("a:1")
                    .setPeerId("b:2")
                    .setTerm(1)
                    .setPrevLogIndex(0)
                    .setPrevLogTerm(0)
                    .setCommittedIndex(0)
                    .build();

    /** A request with an empty data field, which is no heartbeat to the engine. */
    private static final AppendEntriesRequest APPEND =
            HEARTBEAT.toBuilder().setData(ByteString.EMPTY).build();

    private static final AppendEntriesResponse APPENDED =
            AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build();

    private record Outcome(Object result, Throwable failure, String thread) {}

    private final AtomicReference<LinkFaults> faults = new AtomicReference<>(LinkFaults.NONE);
    private final ExecutorService executor =
            Executors.newCachedThreadPool(task -> new Thread(task, "given"));
    private final List<NettyRpcServer> servers = new ArrayList<>();
    private final NettyRpcClient client =
            new NettyRpcClient(
                    new TransportSettings(
                            SELF,
                            List::of,
                            new PreVoteTies("n1", System::nanoTime),
                            new PeerPings(System::nanoTime),
                            new Replication(),
                            new PeerFormats(2),
                            Introductions.NONE,
                            TransportSecurity.PLAIN,
                            (from, to, message) -> faults.get().fateOf(from, to, message)),
                    300);

    @AfterEach
    void stop() {
        client.shutdown();
        servers.forEach(NettyRpcServer::shutdown);
        executor.shutdown();
    }

    @Test
    void anAppendIsAnsweredOnTheEventLoopAndTheRestOnTheExecutor() throws Exception {
        Endpoint peer = listen(answering());

        Outcome append = get(call(peer, APPEND, 1_000));
        Outcome file = get(call(peer, GET_FILE, 1_000));

        assertThat(append.result).isEqualTo(APPENDED);
        assertThat(append.thread).startsWith("raft-out");
        assertThat(file.result).isEqualTo(FILE);
        assertThat(file.thread).isEqualTo("given");
    }

    @Test
    void heartbeatsAreAnsweredWhileAnAppendsAnswerIsStillBeingHandled() throws Exception {
        Endpoint peer = listen(answering());
        CountDownLatch handling = new CountDownLatch(1);
        CountDownLatch applied = new CountDownLatch(1);
        client.invokeAsync(
                peer,
                APPEND,
                (answer, failure) -> {
                    handling.countDown();
                    awaitUninterruptibly(applied);
                },
                5_000);
        assertThat(handling.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();

        assertThat(get(call(peer, HEARTBEAT, 5_000)).result).isEqualTo(APPENDED);

        applied.countDown();
    }

    @Test
    void anAnswerThatArrivedWhileTheEventLoopWasBusyIsInTime() throws Exception {
        Endpoint peer = listen(answering());
        CompletableFuture<Outcome> second = new CompletableFuture<>();
        CountDownLatch never = new CountDownLatch(1);
        client.invokeAsync(
                peer,
                APPEND,
                (answer, failure) -> {
                    try {
                        client.invokeAsync(peer, APPEND, callback(second, executor), 50);
                        assertThat(never.await(150, TimeUnit.MILLISECONDS)).isFalse();
                    } catch (RemotingException | InterruptedException failed) {
                        second.completeExceptionally(failed);
                    }
                },
                5_000);
        assertThat(get(second).result).isEqualTo(APPENDED);
    }

    @Test
    void aCallFromTheEventLoopDoesNotOvertakeEarlierOnesOfOtherThreads() throws Exception {
        List<Long> arrived = new CopyOnWriteArrayList<>();
        Endpoint peer =
                listen(
                        List.of(
                                Answering.inline(
                                        AppendEntriesRequest.class,
                                        (call, request) -> {
                                            arrived.add(request.getPrevLogIndex());
                                            call.sendResponse(APPENDED);
                                        })));
        CompletableFuture<Outcome> last = new CompletableFuture<>();
        CompletableFuture<Outcome> first = new CompletableFuture<>();
        CompletableFuture<Void> made =
                first.thenAccept(
                        onTheLoop -> {
                            CompletableFuture.runAsync(
                                            () ->
                                                    append(
                                                            peer,
                                                            2,
                                                            callback(
                                                                    new CompletableFuture<>(),
                                                                    executor)),
                                            executor)
                                    .join();
                            append(peer, 3, callback(last, executor));
                        });
        append(peer, 1, callback(first, executor));
        made.get(Patience.SECONDS, TimeUnit.SECONDS);
        get(last);
        assertThat(arrived).containsExactly(1L, 2L, 3L);
    }

    private void append(Endpoint peer, long previousIndex, InvokeCallback callback) {
        try {
            client.invokeAsync(
                    peer,
                    APPEND.toBuilder().setPrevLogIndex(previousIndex).build(),
                    callback,
                    5_000);
        } catch (RemotingException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void peersAreConnectedInAdvanceAndReconnected() throws Exception {
        Endpoint peer = listen(answering());
        NettyRpcClient kept =
                new NettyRpcClient(
                        new TransportSettings(
                                SELF,
                                () -> List.of(peer),
                                new PreVoteTies("n1", System::nanoTime),
                                new PeerPings(System::nanoTime),
                                new Replication(),
                                new PeerFormats(2),
                                Introductions.NONE,
                                TransportSecurity.PLAIN,
                                LinkFaults.NONE),
                        300);
        try {
            Await.until("connected", Patience.LONG, () -> kept.checkConnection(peer));
            servers.get(0).shutdown();
            Await.until("disconnected", Patience.LONG, () -> !kept.checkConnection(peer));
            NettyRpcServer again = new NettyRpcServer(peer, TransportSecurity.PLAIN);
            servers.add(again);
            assertThat(again.init(null)).isTrue();
            Await.until("connected", Patience.LONG, () -> kept.checkConnection(peer));
        } finally {
            kept.shutdown();
        }
    }

    /**
     * Like the engine's closure for a confirmation, the callback stores a response and then counts
     * it.
     */
    @Test
    void anAcceptedHeartbeatCannotOverwriteARefusalBeforeItIsCounted() throws Exception {
        AppendEntriesResponse refusal = APPENDED.toBuilder().setSuccess(false).build();
        Endpoint refusing =
                listen(
                        List.of(
                                Answering.inline(
                                        AppendEntriesRequest.class,
                                        (call, request) -> call.sendResponse(refusal))));
        Endpoint loyal = listen(answering());
        AtomicReference<Object> stored = new AtomicReference<>();
        List<Object> counted = new CopyOnWriteArrayList<>();
        AtomicReference<Thread> loyalLoop = new AtomicReference<>();
        CountDownLatch resume = new CountDownLatch(1);
        InvokeCallback shared =
                (response, failure) -> {
                    stored.set(response);
                    if (refusal.equals(response)) {
                        awaitUninterruptibly(resume);
                    }
                    counted.add(stored.get());
                };
        client.invokeAsync(
                loyal,
                HEARTBEAT,
                (response, failure) -> loyalLoop.set(Thread.currentThread()),
                60_000);
        Await.until("the first answer", Patience.LONG, () -> loyalLoop.get() != null);

        client.invokeAsync(refusing, HEARTBEAT, shared, 60_000);
        Await.until("the refusal is stored", Patience.LONG, () -> refusal.equals(stored.get()));
        client.invokeAsync(loyal, HEARTBEAT, shared, 60_000);
        Await.until(
                "the second answer arrives",
                Patience.LONG,
                () -> !counted.isEmpty() || loyalLoop.get().getState() == Thread.State.WAITING);
        resume.countDown();

        Await.until("both answers are counted", Patience.LONG, () -> counted.size() == 2);
        assertThat(counted).containsExactly(refusal, APPENDED);
    }

    @Test
    @Tag("slow")
    void aTransferThatTricklesInDoesNotTimeOut() throws Exception {
        ByteString data = ByteString.copyFrom(new byte[50_000]);
        GetFileResponse piece = FILE.toBuilder().setData(data).build();
        Endpoint peer =
                listen(
                        List.of(
                                Answering.inline(
                                        AppendEntriesRequest.class,
                                        (c, r) -> c.sendResponse(APPENDED)),
                                Answering.inline(
                                        GetFileRequest.class, (c, r) -> c.sendResponse(piece))));
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Endpoint slow = new Endpoint("127.0.0.1", proxy.getLocalPort());
            CompletableFuture<Outcome> probe = call(slow, APPEND, 60_000);
            try (Socket caller = proxy.accept();
                    Socket callee = new Socket(peer.getIp(), peer.getPort())) {
                executor.execute(() -> trickle(caller, callee));
                executor.execute(() -> trickle(callee, caller));
                assertThat(get(probe).result).isEqualTo(APPENDED);

                CompletableFuture<Outcome> large =
                        call(slow, APPEND.toBuilder().setData(data).build(), 3_000);
                CompletableFuture<Outcome> queued = call(slow, GET_FILE, 3_000);

                assertThat(get(large).result).isEqualTo(APPENDED);
                assertThat(get(queued).result).isEqualTo(piece);
            }
        }
    }

    /** Forwards 10 kB a second, until a socket is closed. */
    private static void trickle(Socket from, Socket to) {
        byte[] bytes = new byte[1_000];
        try {
            for (int count; (count = from.getInputStream().read(bytes)) > 0; Thread.sleep(100)) {
                to.getOutputStream().write(bytes, 0, count);
            }
        } catch (IOException | InterruptedException closed) {
            // The test is over.
        }
    }

    @Test
    void aCallThatIsNotAnsweredTimesOut() throws Exception {
        Endpoint peer = listen(silent());

        Outcome outcome = get(call(peer, APPEND, 50));

        assertThat(outcome.failure).isInstanceOf(InvokeTimeoutException.class);
        assertThat(outcome.thread).isEqualTo("given");
        assertThat(client.checkConnection(peer)).isTrue();
        assertNothingIsOnItsWay(peer);
    }

    /**
     * TCP alone would keep a connection whose packets are lost, and retransmit at growing
     * intervals.
     */
    @Test
    void aConnectionWithoutAnyAnswerIsClosed() throws Exception {
        Endpoint peer = listen(silent());
        client.invokeSync(peer, PING, Patience.LONG.toMillis());
        long start = System.nanoTime();
        Duration bound = Duration.ofNanos(2 * FailureDetector.MIN_TIMEOUT_NANOS);

        while (client.checkConnection(peer)) {
            assertThat(System.nanoTime() - start).isLessThan(bound.toNanos());
            assertThat(get(call(peer, APPEND, 50)).failure).isNotNull();
        }

        assertThat(System.nanoTime() - start)
                .isGreaterThanOrEqualTo(FailureDetector.MIN_TIMEOUT_NANOS);
        assertNothingIsOnItsWay(peer);
    }

    @Test
    void oneAnswerAmongCallsThatTimeOutKeepsTheConnection() throws Exception {
        List<Answering<?>> halfSilent =
                List.of(
                        Answering.inline(AppendEntriesRequest.class, NettyRpcClientTest::ignore),
                        Answering.inline(GetFileRequest.class, (c, r) -> c.sendResponse(FILE)));
        Endpoint peer = listen(halfSilent);
        client.invokeSync(peer, PING, Patience.LONG.toMillis());
        long start = System.nanoTime();
        while (System.nanoTime() - start < FailureDetector.MIN_TIMEOUT_NANOS * 3 / 2) {
            assertThat(get(call(peer, APPEND, 400)).failure)
                    .isInstanceOf(InvokeTimeoutException.class);
            assertThat(get(call(peer, GET_FILE, 5_000)).result).isEqualTo(FILE);
        }
        assertThat(client.checkConnection(peer)).isTrue();
    }

    @Test
    void theCallsOfALostConnectionFailAtOnce() throws Exception {
        Endpoint peer = listen(silent());
        var append = call(peer, APPEND, 60_000);
        var file = call(peer, GET_FILE, 60_000);
        Await.until("connected", Patience.LONG, () -> servers.get(0).connections() == 1);

        servers.get(0).closeConnections();

        for (var call : List.of(append, file)) {
            assertThat(get(call).failure).isInstanceOf(ConnectionLostException.class);
            assertThat(get(call).thread).isEqualTo("given");
        }
        assertNothingIsOnItsWay(peer);
    }

    @Test
    void aHeartbeatThatIsLostWithItsConnectionIsSentAgain() throws Exception {
        Endpoint peer = listen(resetting(HeartbeatCall.MAX_SENDS - 1));

        assertThat(get(call(peer, HEARTBEAT, 60_000)).result).isEqualTo(APPENDED);
    }

    @Test
    void aHeartbeatIsNotSentAgainForEver() throws Exception {
        Endpoint peer = listen(resetting(HeartbeatCall.MAX_SENDS));

        assertThat(get(call(peer, HEARTBEAT, 60_000)).failure)
                .isInstanceOf(ConnectionLostException.class);
    }

    @Test
    void theEngineMayCallAPeerAfterAResetButNotAfterARefusal() throws Exception {
        Endpoint peer = listen(answering());
        client.invokeSync(peer, GET_FILE, 60_000);
        servers.get(0).shutdown();
        Await.until("disconnected", Patience.LONG, () -> !client.checkConnection(peer));

        assertThat(client.checkConnection(peer, true)).isTrue();

        Await.until("reconnecting fails", Patience.LONG, () -> !client.checkConnection(peer, true));
    }

    @Test
    void closingTheClientFailsItsCalls() throws Exception {
        Endpoint peer = listen(silent());
        client.invokeSync(peer, PING, Patience.LONG.toMillis());
        var call = call(peer, APPEND, 60_000);

        client.shutdown();

        assertThat(get(call).failure).isInstanceOf(RemotingException.class);
        assertThatThrownBy(() -> client.invokeSync(peer, PING, 1_000))
                .isInstanceOf(RemotingException.class);
        assertThat(client.checkConnection(peer, true)).isFalse();
    }

    @Test
    void aLostConnectionIsReopenedOnDemand() throws Exception {
        Endpoint peer = listen(answering());
        client.invokeSync(peer, PING, Patience.LONG.toMillis());
        client.closeConnection(peer);
        Await.until("disconnected", Patience.LONG, () -> !client.checkConnection(peer));

        assertThat(client.invokeSync(peer, GET_FILE, Patience.LONG.toMillis())).isEqualTo(FILE);
        assertThat(client.checkConnection(peer)).isTrue();
    }

    @Test
    void checkingAConnectionCanStartIt() throws Exception {
        Endpoint peer = listen(answering());

        assertThat(client.checkConnection(peer)).isFalse();
        assertThat(client.checkConnection(peer, true)).isFalse();

        Await.until("connected", Patience.LONG, () -> client.checkConnection(peer));
    }

    @Test
    void concurrentConnectsShareOneConnection() throws Exception {
        Endpoint peer = listen(answering());
        List<CompletableFuture<Object>> pings = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            pings.add(CompletableFuture.supplyAsync(() -> ping(peer), executor));
        }
        for (CompletableFuture<Object> ping : pings) {
            assertThat(ping.get(Patience.SECONDS, TimeUnit.SECONDS))
                    .isInstanceOf(ErrorResponse.class);
        }

        client.invokeSync(peer, GET_FILE, Patience.LONG.toMillis());
        assertThat(servers.get(0).connections()).isEqualTo(1);
    }

    @Test
    void aPeerThatIsDownIsReportedAsNotConnected() throws Exception {
        Endpoint nobody = new Endpoint("127.0.0.1", new LoopbackPorts().next());

        assertThatThrownBy(() -> client.invokeSync(nobody, PING, 1_000))
                .isInstanceOf(ConnectionFailureException.class);
        assertThat(get(call(nobody, APPEND, 1_000)).failure)
                .isInstanceOf(ConnectionFailureException.class);
        assertNothingIsOnItsWay(nobody);
    }

    @Test
    void aPeerThatDoesNotAnswerSynBlocksNoCallerBeyondTheConnectTimeout() throws Exception {
        try (ServerSocket full = new ServerSocket()) {
            full.bind(new InetSocketAddress("127.0.0.1", 0), 1);
            fillBacklog(full);
            Endpoint peer = new Endpoint("127.0.0.1", full.getLocalPort());
            try (Stopwatch watch = new Stopwatch()) {
                assertThatThrownBy(() -> client.invokeSync(peer, PING, 300))
                        .isInstanceOf(RemotingException.class);
                assertThat(get(call(peer, APPEND, 60_000)).failure)
                        .isInstanceOf(ConnectionFailureException.class);
                assertThat(watch.elapsed()).isLessThan(Duration.ofSeconds(2));
            }
        }
    }

    @Test
    void aCallerThatBlocksAnEventLoopDoesNotStopConnects() throws Exception {
        Endpoint blocked = listen(answering());
        Endpoint other = listen(answering());
        CountDownLatch lock = new CountDownLatch(1);
        CountDownLatch waiting = new CountDownLatch(1);
        client.invokeAsync(
                blocked,
                APPEND,
                (result, failure) -> {
                    waiting.countDown();
                    awaitUninterruptibly(lock);
                },
                10_000);
        waiting.await();

        // As the engine does with its write lock held, for which the callback above waits.
        assertThat(client.invokeSync(blocked, PING, Patience.LONG.toMillis()))
                .isInstanceOf(ErrorResponse.class);
        assertThat(client.invokeSync(other, PING, Patience.LONG.toMillis()))
                .isInstanceOf(ErrorResponse.class);
        assertThat(client.invokeSync(other, GET_FILE, Patience.LONG.toMillis())).isEqualTo(FILE);
        lock.countDown();
    }

    @Test
    void anEventLoopThatWouldWaitForItselfFailsInstead() throws Exception {
        Endpoint peer = listen(answering());
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        client.invokeAsync(
                peer,
                APPEND,
                (result, error) -> {
                    try {
                        failure.complete(
                                new AssertionError(client.invokeSync(peer, GET_FILE, 5_000)));
                    } catch (Exception e) {
                        failure.complete(e);
                    }
                },
                10_000);

        assertThat(failure.get(2, TimeUnit.SECONDS)).isInstanceOf(RemotingException.class);
    }

    @Test
    void callsBeyondTheLimitFailAtOnce() throws Exception {
        Endpoint peer = listen(silent());
        client.invokeSync(peer, PING, Patience.LONG.toMillis());
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int i = 0; i < SendWindow.MAX_CALLS; i++) {
            calls.add(call(peer, GET_FILE, 1_500));
        }

        assertThatThrownBy(() -> call(peer, GET_FILE, 1_500)).isInstanceOf(RemotingException.class);
        assertThat(client.checkConnection(peer)).isFalse();

        for (CompletableFuture<Outcome> call : calls) {
            assertThat(get(call).failure).isInstanceOf(InvokeTimeoutException.class);
        }
        assertNothingIsOnItsWay(peer);
        assertThat(client.checkConnection(peer)).isTrue();
    }

    @Test
    void bytesForAPeerThatDoesNotReadAreLimited() throws Exception {
        try (ServerSocket deaf = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"))) {
            Endpoint peer = new Endpoint("127.0.0.1", deaf.getLocalPort());
            Message big =
                    APPEND.toBuilder().setData(ByteString.copyFrom(new byte[4 << 20])).build();
            client.invokeSync(peer, PING, Patience.LONG.toMillis());

            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 100; i++) {
                                    call(peer, big, 10_000);
                                }
                            })
                    .isInstanceOf(RemotingException.class);

            client.closeConnection(peer);
            assertNothingIsOnItsWay(peer);
        }
    }

    @Test
    void aCallbackRunsEvenIfItsExecutorRejectsIt() throws Exception {
        Endpoint peer = listen(answering());
        CompletableFuture<Outcome> told = new CompletableFuture<>();

        client.invokeAsync(
                peer,
                GET_FILE,
                callback(
                        told,
                        task -> {
                            throw new RejectedExecutionException("full");
                        }),
                1_000);

        assertThat(get(told).result).isEqualTo(FILE);
    }

    @Test
    void anAnswerOfAnotherTypeFailsTheCallAndTheConnection() throws Exception {
        Endpoint peer =
                listen(
                        List.of(
                                Answering.inline(
                                        GetFileRequest.class,
                                        (context, request) -> context.sendResponse(APPENDED))));

        assertThat(get(call(peer, GET_FILE, 5_000)).failure)
                .hasMessageContaining("APPEND_ENTRIES_RESPONSE");
        Await.until("disconnected", Patience.LONG, () -> !client.checkConnection(peer));
    }

    @Test
    void linksCanBeCutPerDirectionAndDelayed() throws Exception {
        Endpoint peer = listen(answering());
        client.invokeSync(peer, PING, Patience.LONG.toMillis());

        faults.set((from, to, m) -> from.equals(SELF) ? lost() : LinkFaults.Fate.DELIVERED);
        assertThat(get(call(peer, GET_FILE, 50)).failure)
                .isInstanceOf(InvokeTimeoutException.class);
        assertThatThrownBy(() -> client.invokeSync(peer, PING, 1_000))
                .isInstanceOf(ConnectionFailureException.class);

        faults.set((from, to, m) -> from.equals(peer) ? lost() : LinkFaults.Fate.DELIVERED);
        assertThat(get(call(peer, GET_FILE, 50)).failure)
                .isInstanceOf(InvokeTimeoutException.class);

        faults.set((from, to, m) -> LinkFaults.Fate.delayed(Duration.ofMillis(50)));
        long start = System.nanoTime();
        assertThat(get(call(peer, GET_FILE, 5_000)).result).isEqualTo(FILE);
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isGreaterThanOrEqualTo(Duration.ofMillis(100));
        assertNothingIsOnItsWay(peer);
    }

    @Test
    void membershipRequestsCannotBeSent() {
        ResetPeerRequest reset =
                ResetPeerRequest.newBuilder()
                        .setGroupId("g")
                        .setPeerId("a:1")
                        .addNewPeers("a:1")
                        .build();

        assertThatThrownBy(() -> client.invokeSync(SELF, reset, 1_000))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static LinkFaults.Fate lost() {
        return LinkFaults.Fate.LOST;
    }

    private static List<Answering<?>> answering() {
        return List.of(
                Answering.inline(AppendEntriesRequest.class, (c, r) -> c.sendResponse(APPENDED)),
                Answering.inline(GetFileRequest.class, (c, r) -> c.sendResponse(FILE)));
    }

    /** Closes the connections of the first append requests, and answers the others. */
    private static List<Answering<?>> resetting(int times) {
        AtomicInteger left = new AtomicInteger(times);
        return List.of(
                Answering.inline(
                        AppendEntriesRequest.class,
                        (context, request) -> {
                            if (left.getAndDecrement() > 0) {
                                context.getConnection().close();
                            } else {
                                context.sendResponse(APPENDED);
                            }
                        }));
    }

    private static List<Answering<?>> silent() {
        return List.of(
                Answering.inline(AppendEntriesRequest.class, NettyRpcClientTest::ignore),
                Answering.inline(GetFileRequest.class, NettyRpcClientTest::ignore));
    }

    private static void ignore(RpcContext context, Object request) {}

    private Endpoint listen(List<Answering<?>> processors) {
        NettyRpcServer server =
                new NettyRpcServer(new Endpoint("127.0.0.1", 0), TransportSecurity.PLAIN);
        processors.forEach(server::registerProcessor);
        assertThat(server.init(null)).isTrue();
        servers.add(server);
        return new Endpoint("127.0.0.1", server.boundPort());
    }

    private CompletableFuture<Outcome> call(Endpoint peer, Message request, long timeoutMillis)
            throws RemotingException, InterruptedException {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        client.invokeAsync(peer, request, callback(outcome, executor), timeoutMillis);
        return outcome;
    }

    private static InvokeCallback callback(CompletableFuture<Outcome> outcome, Executor executor) {
        return new InvokeCallback() {
            @Override
            public void complete(Object result, Throwable failure) {
                String thread = Thread.currentThread().getName();
                outcome.complete(new Outcome(result, failure, thread));
            }

            @Override
            public Executor executor() {
                return executor;
            }
        };
    }

    private static Outcome get(CompletableFuture<Outcome> outcome) throws Exception {
        return outcome.get(Patience.SECONDS, TimeUnit.SECONDS);
    }

    private Object ping(Endpoint peer) {
        try {
            return client.invokeSync(peer, PING, 1_000);
        } catch (InterruptedException | RemotingException e) {
            return e;
        }
    }

    private void assertNothingIsOnItsWay(Endpoint peer) {
        SendWindow window = client.callLink(peer).window();
        Await.until(
                "the window is empty",
                Patience.LONG,
                () -> window.calls() == 0 && window.bytes() == 0);
    }

    private static void fillBacklog(ServerSocket server) throws Exception {
        for (int i = 0; i < 8; i++) {
            SocketChannel channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.connect(server.getLocalSocketAddress());
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
