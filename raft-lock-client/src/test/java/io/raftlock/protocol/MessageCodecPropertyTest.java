package io.raftlock.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What is written is read back; what is read is a frame or a {@link ProtocolException}. */
class MessageCodecPropertyTest {

    @Property
    void aRequestIsReadBack(@ForAll("requests") Request request, @ForAll long callId) {
        RequestFrame frame = new RequestFrame(65_535, callId, request);
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(frame, bytes);
        assertThat(MessageCodec.decodeRequest(bytes)).isEqualTo(frame);
        assertThat(bytes.isReadable()).isFalse();
    }

    @Property
    void aResponseIsReadBack(@ForAll("responses") Response response, @ForAll long callId) {
        ResponseFrame frame = new ResponseFrame(callId, response);
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(frame, bytes);
        assertThat(MessageCodec.decodeResponse(bytes)).isEqualTo(frame);
        assertThat(bytes.isReadable()).isFalse();
    }

    @Property
    void aFrameThatIsCutShortIsNoFrame(@ForAll("requests") Request request, @ForAll int cut) {
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(new RequestFrame(0, 1, request), bytes);
        ByteBuf shorter = bytes.slice(0, Math.floorMod(cut, bytes.readableBytes()));
        assertThatThrownBy(() -> MessageCodec.decodeRequest(shorter))
                .isInstanceOf(ProtocolException.class);
    }

    @Example
    void aModeThatItsKindOfLockDoesNotHaveIsNoFrame() {
        LockRequest lock =
                new LockRequest(new LockName("a"), 1, 0, "", LockMode.semaphore(0x22, 0x55));
        Request request = new Request.Acquire(new SessionId(1), 1, 0, true, lock);
        String frame = ByteBufUtil.hexDump(bytes(request, new TreeMap<>()));
        String mode = "020000002200000055";
        assertThat(frame).containsOnlyOnce(mode);
        for (String wrong :
                List.of(
                        "000000000100000002",
                        "0100000002000f4240",
                        "010000000100000001",
                        "020000000000000055",
                        "020000002200000000",
                        "02000f424100000055",
                        "02ffffffff00000055",
                        "0200000022000f4241",
                        "030000000200000001",
                        "040000000100000001")) {
            byte[] bytes = ByteBufUtil.decodeHexDump(frame.replace(mode, wrong));
            assertThatThrownBy(() -> MessageCodec.decodeRequest(Unpooled.wrappedBuffer(bytes)))
                    .as(wrong)
                    .isInstanceOf(ProtocolException.class);
        }
    }

    @Property
    void bytesAfterTheMessageAreRefused(@ForAll("responses") Response response) {
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(new ResponseFrame(1, response), bytes);
        bytes.writeByte(0);
        assertThatThrownBy(() -> MessageCodec.decodeResponse(bytes))
                .isInstanceOf(ProtocolException.class);
    }

    @Example
    void anOptionalFieldIsNumberLengthAndValue() {
        ByteBuf bytes = Unpooled.buffer();
        OptionalFields.write(bytes, 5, new byte[] {6, 7});
        assertThat(ByteBufUtil.hexDump(bytes)).isEqualTo("0500020607");
    }

    @Property
    void unknownFieldsThatMayBeIgnoredChangeNothing(
            @ForAll("requests") Request request,
            @ForAll("responses") Response response,
            @ForAll("ignorableFields") SortedMap<Integer, byte[]> fields) {
        assertThat(MessageCodec.decodeRequest(bytes(request, fields)))
                .isEqualTo(new RequestFrame(0, 1, request));
        assertThat(MessageCodec.decodeResponse(bytes(response, fields)))
                .isEqualTo(new ResponseFrame(1, response));
    }

    @Property
    void theFirstUnknownFieldThatMustBeUnderstoodIsReported(
            @ForAll("requests") Request request,
            @ForAll("responses") Response response,
            @ForAll("ignorableFields") SortedMap<Integer, byte[]> fields,
            @ForAll @IntRange(min = 131, max = 254) int required) {
        fields.put(required, new byte[] {1});
        fields.put(255, new byte[0]);
        assertThat(MessageCodec.decodeRequest(bytes(request, fields)))
                .isEqualTo(new RequestFrame(0, 1, request, RequestFrame.NOT_ASKED, required));
        assertThatThrownBy(() -> MessageCodec.decodeResponse(bytes(response, fields)))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("field " + required + " of " + response.kind());
    }

    @Property
    void theMembersThatAClientKnowsAreReadBack(
            @ForAll("requests") Request request, @ForAll @LongRange(min = 0) long version) {
        RequestFrame frame = new RequestFrame(0, 1, request, version, 0);
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(frame, bytes);
        assertThat(MessageCodec.decodeRequest(bytes)).isEqualTo(frame);
    }

    @Property
    void theMembersInAnAnswerAreReadBack(
            @ForAll("responses") Response response,
            @ForAll long version,
            @ForAll @Size(max = 16) List<@AlphaChars @StringLength(max = 512) String> addresses) {
        ResponseFrame frame =
                new ResponseFrame(1, response, new ClientAddresses(version, addresses));
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(frame, bytes);
        assertThat(MessageCodec.decodeResponse(bytes)).isEqualTo(frame);
    }

    @Property
    void aFieldOfMembersWithBytesAtItsEndIsAnError(@ForAll("requests") Request request) {
        ByteBuf bytes = bytes(request, new TreeMap<>(Map.of(1, new byte[9])));
        assertThatThrownBy(() -> MessageCodec.decodeRequest(bytes))
                .isInstanceOf(ProtocolException.class);
    }

    @Property
    void anOptionalFieldThatIsCutShortIsAnError(
            @ForAll("requests") Request request,
            @ForAll @IntRange(min = 1, max = 255) int number,
            @ForAll @Size(max = 300) byte[] value,
            @ForAll @IntRange(max = 1_000) int cut) {
        ByteBuf bytes = bytes(request, new TreeMap<>(Map.of(number, value)));
        int missing = 1 + cut % (value.length + 2);
        ByteBuf shorter = bytes.slice(0, bytes.readableBytes() - missing);
        assertThatThrownBy(() -> MessageCodec.decodeRequest(shorter))
                .isInstanceOf(ProtocolException.class);
    }

    @Property
    void optionalFieldsOutOfOrderAreAnError(
            @ForAll("responses") Response response,
            @ForAll @IntRange(max = 255) int first,
            @ForAll @IntRange(max = 255) int second) {
        ByteBuf bytes = bytes(response, new TreeMap<>());
        int higher = Math.max(first, second);
        // Field 6 has no value.
        OptionalFields.write(bytes, higher, new byte[higher == 6 ? 0 : Long.BYTES]);
        OptionalFields.write(bytes, Math.min(first, second), new byte[Long.BYTES]);
        assertThatThrownBy(() -> MessageCodec.decodeResponse(bytes))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("out of order");
    }

    private static ByteBuf bytes(Request request, SortedMap<Integer, byte[]> fields) {
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(new RequestFrame(0, 1, request), bytes);
        fields.forEach((number, value) -> OptionalFields.write(bytes, number, value));
        return bytes;
    }

    private static ByteBuf bytes(Response response, SortedMap<Integer, byte[]> fields) {
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(new ResponseFrame(1, response), bytes);
        fields.forEach((number, value) -> OptionalFields.write(bytes, number, value));
        return bytes;
    }

    @Provide
    Arbitrary<SortedMap<Integer, byte[]>> ignorableFields() {
        Arbitrary<byte[]> values = Arbitraries.bytes().array(byte[].class).ofMaxSize(300);
        return Arbitraries.maps(Arbitraries.integers().between(7, 127), values)
                .ofMaxSize(5)
                .map(TreeMap::new);
    }

    /** Random bytes behind a kind that exists, for most others end at the first byte. */
    @Property(tries = 20_000)
    void anyBytesAreAFrameOrAProtocolException(@ForAll("kinds") int kind, @ForAll byte[] tail) {
        byte[] bytes = new byte[tail.length + 1];
        bytes[0] = (byte) kind;
        System.arraycopy(tail, 0, bytes, 1, tail.length);
        if (!isRequest(bytes)) {
            assertThatThrownBy(() -> MessageCodec.decodeRequest(Unpooled.wrappedBuffer(bytes)))
                    .isInstanceOf(ProtocolException.class);
        }
        if (!isResponse(bytes)) {
            assertThatThrownBy(() -> MessageCodec.decodeResponse(Unpooled.wrappedBuffer(bytes)))
                    .isInstanceOf(ProtocolException.class);
        }
    }

    /** One byte of a good frame changed: far more of these get far into the decoder. */
    @Property(tries = 5_000)
    void oneWrongByteIsAFrameOrAProtocolException(
            @ForAll("requests") Request request, @ForAll int at, @ForAll byte wrong) {
        ByteBuf good = Unpooled.buffer();
        MessageCodec.encode(new RequestFrame(0, 1, request), good);
        byte[] bytes = ByteBufUtil.getBytes(good);
        bytes[Math.floorMod(at, bytes.length)] = wrong;
        if (!isRequest(bytes)) {
            assertThatThrownBy(() -> MessageCodec.decodeRequest(Unpooled.wrappedBuffer(bytes)))
                    .isInstanceOf(ProtocolException.class);
        }
    }

    private static boolean isRequest(byte[] bytes) {
        try {
            MessageCodec.decodeRequest(Unpooled.wrappedBuffer(bytes));
            return true;
        } catch (RuntimeException any) {
            return false;
        }
    }

    private static boolean isResponse(byte[] bytes) {
        try {
            MessageCodec.decodeResponse(Unpooled.wrappedBuffer(bytes));
            return true;
        } catch (RuntimeException any) {
            return false;
        }
    }

    @Example
    void textThatIsNotUtf8IsRefused() {
        ByteBuf bytes = Unpooled.buffer();
        MessageCodec.encode(new ResponseFrame(1, new Response.Unknown("ab")), bytes);
        bytes.setByte(bytes.writerIndex() - 1, 0xC3);
        assertThatThrownBy(() -> MessageCodec.decodeResponse(bytes))
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining("UTF-8");
    }

    @Provide
    Arbitrary<Integer> kinds() {
        return Arbitraries.integers().between(0, 26);
    }

    @Provide
    Arbitrary<Request> requests() {
        Arbitrary<Long> numbers = Arbitraries.longs();
        Arbitrary<SessionId> sessions = numbers.map(SessionId::new);
        Arbitrary<SessionSecret> secrets =
                Combinators.combine(numbers, numbers).as(SessionSecret::new);
        Arbitrary<ClientMetadata> clients =
                Combinators.combine(texts(), texts(), numbers).as(ClientMetadata::new);
        Arbitrary<Integer> versions = Arbitraries.integers().between(0, 65_535);
        return Arbitraries.<Request>oneOf(
                List.of(
                        Combinators.combine(versions, versions).as(Request.Hello::new),
                        Combinators.combine(texts(), texts())
                                .as((name, secret) -> new Request.ListUsers(name, secret)),
                        Combinators.combine(texts(), texts(), texts())
                                .as(
                                        (secret, name, hash) ->
                                                new Request.ChangeUser(
                                                        secret, new UserChange.Add(name, hash))),
                        Combinators.combine(secrets, numbers, clients).as(Request.OpenSession::new),
                        Combinators.combine(sessions, secrets).as(Request.Attach::new),
                        Combinators.combine(sessions, secrets).as(Request.CloseSession::new),
                        Combinators.combine(sessions, numbers.list().ofMaxSize(2_000))
                                .as(Request.KeepAlive::new),
                        Combinators.combine(
                                        sessions,
                                        numbers,
                                        numbers,
                                        Arbitraries.of(true, false),
                                        Combinators.combine(names(), numbers, numbers, texts())
                                                .as(LockRequest::new))
                                .as(Request.Acquire::new),
                        Combinators.combine(sessions, numbers, numbers, numbers)
                                .as(Request.CancelAcquire::new),
                        Combinators.combine(sessions, numbers, numbers, names(), numbers, numbers)
                                .as(Request.Release::new),
                        Arbitraries.just(new Request.Status()),
                        names().map(Request.Describe::new),
                        Arbitraries.just(new Request.Members())));
    }

    @Provide
    Arbitrary<Response> responses() {
        Arbitrary<Long> numbers = Arbitraries.longs();
        Arbitrary<Integer> counts = Arbitraries.integers();
        Arbitrary<SessionId> sessions = numbers.map(SessionId::new);
        Arbitrary<ClientMetadata> clients =
                Combinators.combine(texts(), texts(), numbers).as(ClientMetadata::new);
        Arbitrary<Response.Grant> grants =
                Combinators.combine(numbers, numbers, numbers).as(Response.Grant::new);
        Arbitrary<EndReason> reasons = Arbitraries.of(EndReason.class);
        return Arbitraries.<Response>oneOf(
                List.of(
                        Combinators.combine(Arbitraries.integers().between(0, 65_535), texts())
                                .as(Response.Welcome::new),
                        Combinators.combine(sessions, numbers).as(Response.SessionOpened::new),
                        sessions.map(Response.Attached::new),
                        Arbitraries.just(new Response.SessionClosed()),
                        Combinators.combine(
                                        numbers,
                                        grants.list().ofMaxSize(500),
                                        numbers.list().ofMaxSize(500))
                                .as(Response.KeptAlive::new),
                        Combinators.combine(grants, numbers).as(Response.Granted::new),
                        counts.map(Response.Queued::new),
                        Arbitraries.just(new Response.Cancelled()),
                        Arbitraries.just(new Response.Released()),
                        Combinators.combine(Arbitraries.of(ErrorCode.class), texts())
                                .as(Response.Refused::new),
                        texts().map(Response.NotLeader::new),
                        texts().map(Response.Unknown::new),
                        Combinators.combine(sessions, reasons).as(Response.SessionEnded::new),
                        Combinators.combine(numbers, numbers, reasons).as(Response.HoldEnded::new),
                        Combinators.combine(numbers, sessions, clients, texts(), counts)
                                .as(Response.LockHeld::new),
                        Arbitraries.just(new Response.LockFree()),
                        Combinators.combine(texts(), texts().list().ofMaxSize(9))
                                .as(Response.Members::new),
                        Combinators.combine(texts(), numbers, counts)
                                .as(
                                        (text, number, count) ->
                                                new Response.NodeStatus(
                                                        text, text, number, text, number, text,
                                                        count, count, count))));
    }

    /** Well-formed text of up to 1024 bytes, of all planes. */
    private static Arbitrary<String> texts() {
        return codePoints(0x1F600, 256);
    }

    private static Arbitrary<LockName> names() {
        return codePoints(0x1F600, 128).filter(text -> !text.isEmpty()).map(LockName::new);
    }

    private static Arbitrary<String> codePoints(int highest, int most) {
        return Arbitraries.integers()
                .between(0x20, highest)
                .filter(point -> !Character.isISOControl(point))
                .filter(point -> point < 0xD800 || point > 0xDFFF)
                .list()
                .ofMaxSize(most)
                .map(
                        points ->
                                points.stream()
                                        .collect(
                                                StringBuilder::new,
                                                StringBuilder::appendCodePoint,
                                                StringBuilder::append)
                                        .toString());
    }
}
