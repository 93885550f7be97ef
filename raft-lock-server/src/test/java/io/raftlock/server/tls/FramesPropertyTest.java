package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.ProtocolException;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.raft.transport.RaftFrames;

import net.jqwik.api.AfterFailureMode;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeContainer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Generated frames for the codecs, and for the ports of a node, which must lead on and keep no
 * memory. {@code -Dframes} sets how many the codecs get, and the ports get as many.
 */
@PropertyDefaults(
        tries = FramesPropertyTest.TRIES,
        shrinking = ShrinkingMode.OFF,
        edgeCases = EdgeCasesMode.NONE,
        afterFailure = AfterFailureMode.RANDOM_SEED)
class FramesPropertyTest {
    static final int TRIES = 100;
    private static final String SEED = "7401";
    private static final int FRAMES = Integer.getInteger("frames", 10_000);
    private static final int PIPELINED = 100;

    /**
     * Valid frames leave sessions, latches and reservations, and the log keeps its last entries.
     */
    private static final long MAX_GROWTH_BYTES = 16 << 20;

    private static final byte[] GOLDEN_SESSION = {1, 2, 3, 4, 5, 6, 7, 8};
    private static final SessionSecret SECRET = new SessionSecret(1, 2);

    private static LocalNodes node;
    private static Bystander bystander;
    private static String leadership;

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final List<Long> usedBytes = new ArrayList<>();
    private int tries;

    @BeforeContainer
    static void start() throws Exception {
        // Takes both, so that frames reach the decoders as well as the handshake.
        node = new LocalNodes(1, "optional");
        bystander = new Bystander(node, "bystander", 0);
        leadership = node.leadership();
    }

    @AfterContainer
    static void stop() throws IOException {
        bystander.close();
        node.close();
    }

    @AfterTry
    void measure() {
        if (++tries % (TRIES / 4) == 0) {
            usedBytes.add(Memory.usedBytes());
        }
    }

    @AfterProperty
    void theNodeLeadsOnAndHasNotGrown() {
        System.out.printf(
                "frames %s; KiB after each quarter %s; %s%n",
                outcomes, usedBytes.stream().map(bytes -> bytes >> 10).toList(), node.leadership());
        assertThat(node.leadership()).isEqualTo(leadership);
        bystander.requireUndisturbed();
        assertThat(usedBytes).allMatch(bytes -> bytes - usedBytes.get(0) < MAX_GROWTH_BYTES);
    }

    private void count(String outcome) {
        outcomes.merge(outcome, 1, Integer::sum);
    }

    private static Arbitrary<List<byte[]>> share(int percent, Arbitrary<byte[]> frames) {
        return frames.list().ofSize(Math.max(1, FRAMES / TRIES * percent / 100));
    }

    @Provide
    Arbitrary<List<byte[]>> requests() throws IOException {
        return share(60, GeneratedFrames.ofClients("request"));
    }

    @Provide
    Arbitrary<List<byte[]>> responses() throws IOException {
        return share(20, GeneratedFrames.ofClients("response"));
    }

    @Provide
    Arbitrary<List<byte[]>> raftFrames() {
        return share(20, GeneratedFrames.ofNodes());
    }

    @Provide
    Arbitrary<List<byte[]>> pageRequests() {
        return share(
                7,
                GeneratedFrames.from(
                        List.of(
                                Port.ADMIN.request(),
                                RawCaller.http("GET /health?a=%20", ""),
                                RawCaller.http("POST /metrics", "{}"))));
    }

    @Provide
    Arbitrary<List<byte[]>> handshakes() throws Exception {
        return share(1, GeneratedFrames.from(List.of(RawCaller.clientHello())));
    }

    @Provide
    Arbitrary<List<byte[]>> apiRequests() {
        return share(
                6,
                GeneratedFrames.from(
                        List.of(
                                Port.API.request(),
                                RawCaller.http("GET /", ""),
                                RawCaller.http("GET /v1/locks?prefix=a%2F&limit=5", ""),
                                RawCaller.http("POST /v1/keep-alive", "{\"session\":\"1\"}"))));
    }

    /** A session takes the place of the $, and a new request id that of the #. */
    @Provide
    Arbitrary<List<byte[]>> acquires() {
        return share(
                6,
                GeneratedFrames.from(
                        Stream.of(
                                        "'name':'a','metadata':'job 7'",
                                        "'name':'b','maxHoldMillis':1000",
                                        "'name':'c','mode':'semaphore','permits':2,'limit':5")
                                .map(
                                        fields ->
                                                ("{'session':'$','requestId':#," + fields + "}")
                                                        .replace('\'', '"')
                                                        .getBytes(StandardCharsets.UTF_8))
                                .toList()));
    }

    private static <T> Optional<T> decoded(byte[] frame, Function<ByteBuf, T> codec) {
        try {
            return Optional.of(codec.apply(Unpooled.wrappedBuffer(frame)));
        } catch (ProtocolException refused) {
            return Optional.empty();
        }
    }

    @Property(seed = SEED)
    void theCodecsReadAFrameOrRefuseIt(
            @ForAll("requests") List<byte[]> requests,
            @ForAll("responses") List<byte[]> responses,
            @ForAll("raftFrames") List<byte[]> raftFrames) {
        requests.forEach(
                frame -> countDecoded(decoded(frame, MessageCodec::decodeRequest).isPresent()));
        responses.forEach(
                frame -> countDecoded(decoded(frame, MessageCodec::decodeResponse).isPresent()));
        raftFrames.forEach(frame -> countDecoded(RaftFrames.isRequest(frame)));
    }

    private void countDecoded(boolean isRead) {
        count(isRead ? "codecs read" : "codecs refused");
    }

    @Property(seed = SEED)
    void theClientPortAnswersAFrameOrSaysThatItIsNotValid(@ForAll("requests") List<byte[]> frames)
            throws IOException {
        try (RawCaller caller = node.call(Port.CLIENT)) {
            SessionId session = caller.openSession(SECRET);
            int sent = 0;
            int unanswered = 0;
            for (byte[] frame : frames) {
                RequestFrame read = decoded(frame, MessageCodec::decodeRequest).orElse(null);
                if (read == null) {
                    assertThat(lastWords(Port.CLIENT, frame)).contains("a frame is not valid");
                    continue;
                }
                caller.send(
                        RawCaller.withLength(inSession(frame, read.request(), session, ++sent)));
                unanswered += read.callId() == ResponseFrame.PUSH ? 0 : 1;
                if (read.request() instanceof Request.OpenSession || unanswered == PIPELINED) {
                    readAnswers(caller, unanswered);
                    unanswered = 0;
                    caller.ask(new Request.Attach(session, SECRET));
                }
            }
            readAnswers(caller, unanswered);
            caller.ask(new Request.CloseSession(session, SECRET));
        }
    }

    private void readAnswers(RawCaller caller, int count) throws IOException {
        for (int answer = 0; answer < count; answer++) {
            count(
                    caller.readAnswer() instanceof Response.Refused
                            ? "client port refused"
                            : "client port served");
        }
    }

    /** Makes it the next request of a living session, so that it gets as far as the locks. */
    private static byte[] inSession(byte[] frame, Request request, SessionId session, long number) {
        ByteBuf copy = Unpooled.wrappedBuffer(frame.clone());
        int at = ByteBufUtil.indexOf(Unpooled.wrappedBuffer(GOLDEN_SESSION), copy);
        if (at >= 0
                && request instanceof Request.Numbered numbered
                && numbered.session().value() == copy.getLong(at)) {
            copy.writerIndex(at).writeLong(session.value()).writeLong(number).writeLong(number - 1);
        }
        return copy.array();
    }

    /**
     * Sends a frame that must close its connection, after a request that ends the timer for the
     * first one.
     */
    private String lastWords(Port port, byte[] frame) throws IOException {
        count(port.inLog + " closed");
        try (RawCaller caller = node.call(0, port)) {
            return caller.send(
                            ByteBufUtil.getBytes(
                                    Unpooled.wrappedBuffer(
                                            port.request(), RawCaller.withLength(frame))))
                    .readToEnd();
        }
    }

    @Property(seed = SEED)
    void theRaftPortAnswersAFrameOrClosesTheConnection(@ForAll("raftFrames") List<byte[]> frames)
            throws IOException {
        try (RawCaller caller = node.call(Port.RAFT)) {
            for (byte[] frame : frames) {
                if (RaftFrames.isRequest(frame)) {
                    assertThat(caller.send(RawCaller.withLength(frame)).readFrame())
                            .startsWith(Arrays.copyOf(frame, Long.BYTES));
                    count("raft port answered");
                } else {
                    lastWords(Port.RAFT, frame);
                }
            }
        }
    }

    @Property(seed = SEED)
    void theHttpPortBlamesTheCaller(@ForAll("pageRequests") List<byte[]> requests)
            throws IOException {
        for (byte[] request : requests) {
            assertThat(answerTo(Port.ADMIN, request)).doesNotContain("HTTP/1.1 5");
        }
    }

    @Property(seed = SEED)
    void aDamagedHandshakeEndsItsConnectionAlone(
            @ForAll Port port, @ForAll("handshakes") List<byte[]> hellos) throws IOException {
        for (byte[] hello : hellos) {
            answerTo(port, hello);
        }
    }

    @Property(seed = SEED)
    void theApiBlamesTheCaller(
            @ForAll("apiRequests") List<byte[]> requests, @ForAll("acquires") List<byte[]> bodies)
            throws IOException {
        for (byte[] request : requests) {
            assertThat(answerTo(Port.API, request)).doesNotContain("HTTP/1.1 5");
        }
        try (RawCaller caller = node.call(Port.API)) {
            String session = caller.openApiSession();
            int id = 0;
            for (byte[] body : bodies) {
                String json =
                        new String(body, StandardCharsets.ISO_8859_1)
                                .replace("#", String.valueOf(++id))
                                .replace("$", session);
                String answer = caller.send(RawCaller.http("POST /v1/acquire", json)).readHttp();
                assertThat(answer).as(json).doesNotStartWith("HTTP/1.1 5");
                count("API port " + answer.split(" ", 3)[1]);
            }
            caller.send(
                            RawCaller.http(
                                    "POST /v1/close-session",
                                    "{\"session\":\"%s\"}".formatted(session)))
                    .readHttp();
        }
    }

    /** Says that nothing follows, as the bytes may be the beginning of a longer request. */
    private String answerTo(Port port, byte[] bytes) throws IOException {
        try (RawCaller caller = node.call(0, port)) {
            caller.send(bytes).socket().shutdownOutput();
            String answer = caller.readToEnd();
            count(port.inLog + (answer.isEmpty() ? " closed" : " answered"));
            return answer;
        }
    }
}
