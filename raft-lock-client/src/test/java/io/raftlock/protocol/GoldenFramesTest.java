package io.raftlock.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pins the bytes of every kind of message, in {@code golden/frames.properties}: released clients
 * and servers must go on understanding each other. A change there is a change of the protocol.
 */
class GoldenFramesTest {
    private static final SessionId SESSION = new SessionId(0x0102030405060708L);
    private static final SessionSecret SECRET =
            new SessionSecret(0x1112131415161718L, 0x2122232425262728L);
    private static final LockName NAME = new LockName("orders/42-ü");
    private static final Map<String, Object> FRAMES = new LinkedHashMap<>();

    static {
        request("request.hello", new Request.Hello(1, 3));
        request(
                "request.open_session",
                new Request.OpenSession(
                        SECRET, 10_000, new ClientMetadata("billing", "host1", 4711)));
        request("request.attach", new Request.Attach(SESSION, SECRET));
        request("request.close_session", new Request.CloseSession(SESSION, SECRET));
        request("request.keep_alive", new Request.KeepAlive(SESSION, List.of(7L, 9L)));
        request("request.keep_alive.caught_up", new Request.KeepAlive(SESSION, List.of(), true));
        request(
                "request.acquire.marked",
                new Request.Acquire(
                        SESSION,
                        7,
                        5,
                        true,
                        new LockRequest(new LockName("a"), 3, 0, ""),
                        ExtraTerms.MARKED));
        response("response.granted_early", new Response.GrantedEarly(7, 0x5005));
        response(
                "response.lock_held.in_doubt",
                new Response.LockHeld(
                        0x5005,
                        SESSION,
                        new ClientMetadata("", "", 0),
                        "",
                        1,
                        0x5005,
                        true,
                        false));
        ClientMetadata unnamed = new ClientMetadata("", "", 0);
        response(
                "response.lock_held.being_released",
                new Response.LockHeld(0x5005, SESSION, unnamed, "", 1, 0x5005, false, true));
        LockParty staying = new LockParty(0x5005, SESSION, unnamed, "", 1, 2, 0);
        List<LockParty> parties = List.of(staying, staying.beingReleased(9));
        List<LockSummary> summaries =
                List.of(
                        new LockSummary(
                                NAME, LockMode.Kind.MUTEX, List.of(staying), 1, List.of(), 0),
                        new LockSummary(NAME, LockMode.Kind.SEMAPHORE, parties, 2, List.of(), 0));
        response(
                "response.lock_details.being_released",
                new Response.LockDetails(LockMode.Kind.SEMAPHORE, 2, 3, parties, 2, List.of(), 0));
        response("response.locks.being_released", new Response.Locks(3, summaries, ""));
        response("response.waits.being_released", new Response.Waits(3, summaries, true));
        SessionSummary open = new SessionSummary(SESSION, unnamed, "", 500, 0, 1, 0);
        response(
                "response.sessions.ending",
                new Response.Sessions(List.of(open, open.ending()), ""));
        request("request.end_session.grace", new Request.EndSession("", SESSION, "", 0));
        request(
                "request.change_user.grace",
                new Request.ChangeUser("", new UserChange.Remove("a"), 5_000));
        request(
                "request.force_delete.grace",
                new Request.ForceDelete("", List.of(NAME), "", 5_000));
        request("request.keep_alive.empty", new Request.KeepAlive(SESSION, List.of()));
        request(
                "request.acquire",
                new Request.Acquire(
                        SESSION, 12, 11, true, new LockRequest(NAME, 3, 60_000, "nightly job")));
        request(
                "request.acquire.try",
                new Request.Acquire(SESSION, 13, 12, false, new LockRequest(NAME, 3, 0, "")));
        request(
                "request.acquire.untimed",
                new Request.Acquire(
                        SESSION,
                        13,
                        12,
                        true,
                        new LockRequest(NAME, 3, 0, "", LockMode.MUTEX, AcquireTerms.UNTIMED)));
        LockRequest set =
                new LockRequest(
                        NAME,
                        3,
                        0,
                        "",
                        LockMode.MUTEX,
                        new AcquireTerms(1_500, List.of(new LockName("b")), false));
        request(
                "request.acquire_with_options.set",
                new Request.Acquire(SESSION, 13, 12, true, set));
        request(
                "request.detach_hold",
                new Request.DetachHold(SESSION, 15, 14, NAME, 3, 421_888, 30_000, 0x5EC2E7));
        request("request.take_up", new Request.TakeUp(SESSION, 15, 14, set, 421_888, 0x5EC2E7));
        request("request.resize_semaphore", new Request.ResizeSemaphore(SESSION, 15, 14, NAME, 6));
        request("request.count_down", new Request.CountDown(SESSION, 15, 14, NAME, 6, 2));
        request("request.describe_lock", new Request.DescribeLock(NAME));
        request(
                "request.acquire_with_options",
                new Request.Acquire(
                        SESSION,
                        13,
                        12,
                        true,
                        new LockRequest(NAME, 3, 0, "", LockMode.semaphore(2, 5))));
        request(
                "request.extend_hold",
                new Request.ExtendHold(SESSION, 15, 14, NAME, 3, 421_888, 30_000));
        request("request.cancel_acquire", new Request.CancelAcquire(SESSION, 14, 12, 13));
        request("request.release", new Request.Release(SESSION, 15, 14, NAME, 3, 421_888));
        request("request.status", new Request.Status());
        request("request.describe", new Request.Describe(NAME));
        request("request.members", new Request.Members());
        MemberAddresses n4 = new MemberAddresses("n4", "10.0.0.4:7101", "10.0.0.4:7401");
        change("add", new MembershipChange.Add(n4));
        change("remove", new MembershipChange.Remove("n1"));
        change("replace", new MembershipChange.Replace("n1", n4));
        change("update", new MembershipChange.Update(n4));
        request("request.describe_membership", new Request.DescribeMembership());
        request("request.read_backup", new Request.ReadBackup("secret", 3, 60_000));
        user("add", new UserChange.Add("billing", "5e2c"));
        user("renew", new UserChange.Renew("billing", ""));
        user("remove", new UserChange.Remove("billing"));
        Right right = new Right(Right.Action.ACQUIRE, "orders/");
        user("grant", new UserChange.Grant("billing", right));
        user("revoke", new UserChange.Revoke("billing", right));
        request("request.list_users", new Request.ListUsers("", "billing"));
        response(
                "response.users",
                new Response.Users(List.of(new Response.User("billing", true, List.of(right)))));
        response("response.done", new Response.Done());
        response("response.counted", new Response.Counted(3));
        LockParty party =
                new LockParty(
                        421_888,
                        SESSION,
                        new ClientMetadata("worker", "host-1", 4711),
                        "nightly job",
                        2,
                        100_000,
                        160_000);
        response(
                "response.lock_details",
                new Response.LockDetails(
                        LockMode.Kind.SEMAPHORE,
                        5,
                        123_456,
                        List.of(party, party),
                        3,
                        List.of(party),
                        1));
        response("response.change_accepted", new Response.ChangeAccepted(0x7007));
        response(
                "response.membership",
                new Response.Membership(
                        421_888, List.of(new Response.Member(n4, MemberState.JOINING))));
        response(
                "response.backup_part",
                new Response.BackupPart(3, 60_002, new Bytes(new byte[] {1, 2})));
        response("response.welcome", new Response.Welcome(1, "n1"));
        response("response.session_opened", new Response.SessionOpened(SESSION, 10_000));
        response("response.attached", new Response.Attached(SESSION));
        response("response.session_closed", new Response.SessionClosed());
        response(
                "response.kept_alive",
                new Response.KeptAlive(
                        123_456, List.of(new Response.Grant(7, 421_888, 183_456)), List.of(9L)));
        response(
                "response.granted",
                new Response.Granted(new Response.Grant(12, 421_888, 0), 123_456));
        response("response.queued", new Response.Queued(2));
        response("response.cancelled", new Response.Cancelled());
        response("response.released", new Response.Released());
        response(
                "response.refused",
                new Response.Refused(ErrorCode.NOT_AVAILABLE, "held by another"));
        response("response.not_leader", new Response.NotLeader("10.0.0.2:7402"));
        response("response.not_leader.unknown", new Response.NotLeader(""));
        response("response.unknown", new Response.Unknown("leader changed"));
        response(
                "response.session_ended",
                new Response.SessionEnded(SESSION, EndReason.SESSION_EXPIRED));
        response(
                "response.hold_ended",
                new Response.HoldEnded(12, 421_888, EndReason.MAX_HOLD_REACHED));
        response(
                "response.node_status",
                new Response.NodeStatus("n1", "LEADER", 4, "n1", 103, "9f2c", 5, 6, 7));
        response(
                "response.lock_held",
                new Response.LockHeld(
                        421_888,
                        SESSION,
                        new ClientMetadata("billing", "host1", 4711),
                        "nightly job",
                        2));
        response("response.lock_free", new Response.LockFree());
        response(
                "response.members",
                new Response.Members("10.0.0.4:7101", List.of("10.0.0.1:7101", "10.0.0.2:7101")));
        optionalFields();
    }

    /** The optional fields, which only connections of version 2 carry. */
    private static void optionalFields() {
        request("request.hello.login", new Request.Hello(1, 2, new Login("billing", "secret")));
        ClientAddresses members =
                new ClientAddresses(421_888, List.of("10.0.0.1:7401", "10.0.0.4:7401"));
        FRAMES.put(
                "request.keep_alive.known_members",
                new RequestFrame(0, 0x0A0B, new Request.KeepAlive(SESSION, List.of()), 409_600, 0));
        FRAMES.put(
                "request.describe.no_known_members",
                new RequestFrame(0, 0x0A0B, new Request.Describe(NAME), 0, 0));
        FRAMES.put(
                "response.kept_alive.members",
                new ResponseFrame(
                        0x0A0B, new Response.KeptAlive(123_456, List.of(), List.of()), members));
        FRAMES.put(
                "response.lock_free.members",
                new ResponseFrame(0x0A0B, new Response.LockFree(), members));
    }

    static {
        SessionId session = new SessionId(0x1001);
        LockName name = new LockName("orders/42");
        ClientMetadata client = new ClientMetadata("worker", "host-1", 4711);
        Quota quota = new Quota(Quota.Scope.PREFIX, "orders/", Quota.Resource.WAITERS, 77);
        LockParty holder = new LockParty(0x3003, session, client, "why", 1, 50, 0, 0x4FFF);
        LockSummary lock =
                new LockSummary(
                        name,
                        LockMode.Kind.MUTEX,
                        List.of(holder),
                        1,
                        List.of(new LockParty(0, session, client, "", 1, 0, 0)),
                        9);
        Response.Recall recall = new Response.Recall(7, 0x3003, 5_000, "hung");
        request(
                "request.acquire.cached",
                new Request.Acquire(
                        session,
                        7,
                        5,
                        true,
                        new LockRequest(name, 3, 0, "why").withCaching(true, List.of(2L))));
        request("request.renew_tokens", new Request.RenewTokens(session, 9, 8, name, 3, 0x3003));
        request("request.in_use", new Request.InUse(session, name));
        request("request.list_locks", new Request.ListLocks("secret", "orders/", "2-9", 100));
        request("request.list_sessions", new Request.ListSessions("secret", "9", 100));
        request("request.describe_waits", new Request.DescribeWaits("secret", "orders/"));
        request("request.inspect_lock", new Request.InspectLock("secret", name));
        request("request.describe_caller", new Request.DescribeCaller("secret"));
        request(
                "request.force_release",
                new Request.ForceRelease("secret", name, 0x3003, 5_000, "hung"));
        request("request.end_session", new Request.EndSession("secret", session, "hung"));
        request("request.transfer_leadership", new Request.TransferLeadership("secret", "n2"));
        request("request.set_quota", new Request.SetQuota("secret", quota));
        request("request.list_quotas", new Request.ListQuotas("secret", 50));
        request("request.describe_exposure", new Request.DescribeExposure());
        response("response.recall", recall);
        response(
                "response.granted.cached",
                new Response.Granted(new Response.Grant(7, 0x3003, 0, 0x3005, 4_091), 99));
        response(
                "response.kept_alive.recalled",
                new Response.KeptAlive(99, List.of(), List.of(4L), List.of(recall)));
        response(
                "response.lock_held.cached",
                new Response.LockHeld(0x3003, session, client, "why", 2, 0x4FFF));
        response(
                "response.lock_details.cached",
                new Response.LockDetails(
                        LockMode.Kind.MUTEX, 1, 99, List.of(holder), 1, List.of(), 0));
        response("response.locks", new Response.Locks(99, List.of(lock), "2-9"));
        response(
                "response.sessions",
                new Response.Sessions(
                        List.of(new SessionSummary(session, client, "billing", 10_000, 20, 3, 4)),
                        "9"));
        response("response.waits", new Response.Waits(99, List.of(lock), true));
        response("response.quotas", new Response.Quotas(List.of(new QuotaUsage(quota, 5))));
        response("response.exposure", new Response.Exposure("has no TLS"));
    }

    // Version 3.
    static {
        SessionId session = new SessionId(0x1001);
        LockName name = new LockName("orders/42");
        request(
                "request.count_down_with_lifetime",
                new Request.CountDown(session, 9, 8, name, 3, 1, 60_000));
        request(
                "request.resize_with_lifetime",
                new Request.ResizeSemaphore(session, 9, 8, name, 5, 60_000));
        request("request.delete", new Request.Delete(session, 9, 8, name, LockMode.Kind.LATCH));
        request("request.list_locks_of_session", new Request.ListLocksOfSession("secret", session));
        request(
                "request.list_stored",
                new Request.ListStored("secret", "orders/", "orders/1", 100));
        request(
                "request.force_delete",
                new Request.ForceDelete("secret", List.of(name, new LockName("b")), "hung"));
        request(
                "request.force_release_of_session",
                new Request.ForceRelease("secret", name, 0x3003, 5_000, "hung", session));
        request(
                "request.set_quota.latches",
                new Request.SetQuota(
                        "secret", new Quota(Quota.Scope.CLIENT, "b", Quota.Resource.LATCHES, 77)));
        request(
                "request.set_quota.semaphores",
                new Request.SetQuota(
                        "secret",
                        new Quota(Quota.Scope.CLIENT, "b", Quota.Resource.SEMAPHORES, 77)));
        request(
                "request.acquire.beyond_declared",
                new Request.Acquire(
                        session,
                        9,
                        8,
                        true,
                        new LockRequest(name, 3, 0, "", LockMode.semaphore(5, 2))));
        request(
                "request.acquire.proxy",
                ExtraTerms.NONE
                        .with(ExtraTerm.HAND_OFF, 1)
                        .addTo(
                                new Request.Acquire(
                                        session,
                                        9,
                                        8,
                                        true,
                                        new LockRequest(name, 3, 0, "")
                                                .withCaching(true, List.of()))));
        response(
                "response.wait_refused",
                new Response.WaitRefused(
                        7, new Response.Refused(ErrorCode.TOO_MANY_PERMITS, "why")));
        response(
                "response.stored",
                new Response.Stored(
                        99,
                        List.of(
                                new StoredSummary(name, StoredSummary.Kind.LATCH, "b", 3, 2, 0),
                                new StoredSummary(
                                        name, StoredSummary.Kind.SEMAPHORE, "b", 5, 0, 60_000),
                                new StoredSummary(
                                        name, StoredSummary.Kind.RESERVATION, "", 1, 0, 100)),
                        "orders/42"));
        response("response.deleted", new Response.Deleted(2));
        request("request.describe_node", new Request.DescribeNode());
        response("response.node_info", new Response.NodeInfo("1.2.3", 0x0102030405L, 6, 7, true));
        request("request.describe_progress", new Request.DescribeProgress());
        request("request.caller_left", new Request.CallerLeft(session, 7));
        request("request.finalize_upgrade", new Request.FinalizeUpgrade("s"));
        response("response.progress", new Response.Progress("why", 0x0102L, List.of("n2"), 7));
        HoldRecord.Id id = new HoldRecord.Id(0x5000, 1);
        HistoryQuery query = new HistoryQuery("o", true, 1, 2, "c", 3, true);
        request("request.read_history", new Request.ReadHistory("s", query, id, 100, false));
        request(
                "request.list_busiest",
                new Request.ListBusiest("s", "o", LockActivity.Measure.WAITING, 10));
        HoldRecord past =
                new HoldRecord(
                        id,
                        NAME,
                        HoldRecord.Kind.WRITE,
                        4,
                        5,
                        session,
                        new ClientMetadata("c", "h", 6),
                        "u",
                        "m",
                        7,
                        8,
                        true,
                        HoldRecord.Outcome.FORCED,
                        "by",
                        "why");
        HistoryGap gap = new HistoryGap(HistoryGap.Kind.COUNTED, 1, 2, 3, 4, 5);
        response(
                "response.history",
                new Response.History("n", 9, 10, List.of(past), List.of(gap), id, List.of("c:2")));
        response(
                "response.busiest",
                new Response.Busiest("n", 300_000, List.of(new LockActivity(NAME, 1, 2, 3))));
        request(
                "request.acquire.nested",
                ExtraTerms.NONE
                        .with(ExtraTerm.NESTED_IN, 7)
                        .addTo(
                                new Request.Acquire(
                                        session, 9, 8, true, new LockRequest(name, 3, 0, ""))));
        KeyVersion version = new KeyVersion(true, 0x5000, 9);
        KeyTransaction unchanged =
                new KeyTransaction(List.of(NAME), List.of(version.toTest(0)), List.of(), false);
        request(
                "request.first_attempt",
                new Request.FirstAttempt(new Request.Transact(session, 7, 6, unchanged)));
        request("request.read_versions", new Request.ReadVersions(session, List.of(NAME)));
        response("response.versions", new Response.Versions(List.of(version)));
        request("request.describe_redis_port", new Request.DescribeRedisPort());
        request(
                "request.list_busiest_families",
                new Request.ListBusiestFamilies(
                        new Request.ListBusiest("s", "o", LockActivity.Measure.WAITING, 10)));
        request("request.describe_certificates", new Request.DescribeCertificates());
        response("response.certificates", new Response.Certificates(List.of("w")));
        request("request.relay", new Request.Relay(5, 2));
        request("request.stand_by", new Request.StandBy());
        response("response.route", new Response.Route(5, "a:1", false, true));
        request("request.authenticate", new Request.Authenticate(new Login("u", "s")));
        response(
                "response.cluster_identity",
                new Response.ClusterIdentity("n", "i", true, "a:1", List.of("d"), List.of("p")));
        response("response.redis_port", new Response.RedisPort("r:3"));
        request(
                "request.give_up_session",
                new Request.GiveUpSession(new Request.CloseSession(SESSION, SECRET)));
        request("request.describe_cluster", new Request.DescribeCluster());
        Response.Member voter =
                new Response.Member(new MemberAddresses("n", "r:1", "c:2"), MemberState.VOTER);
        response(
                "response.cluster_view",
                new Response.ClusterView(
                        "id", List.of(new Response.MemberView(voter, true, "c:3"))));
        Bytes value = new Bytes(new byte[] {'v', 0, -1});
        KeyTransaction.Test isMine =
                new KeyTransaction.Test(0, KeyTransaction.Check.VALUE_IS, value, 0);
        KeyTransaction.Step extend =
                new KeyTransaction.Step(
                        new KeyTransaction.Guard(1, 0),
                        new KeyTransaction.Change(
                                0, KeyTransaction.Action.EXPIRE, KeyTransaction.NO_VALUE, 5_000));
        request(
                "request.transact",
                new Request.Transact(
                        session,
                        9,
                        8,
                        new KeyTransaction(List.of(name), List.of(isMine), List.of(extend), true)));
        response(
                "response.transacted",
                new Response.Transacted(
                        new KeyResult(1, false, List.of(new KeyResult.Key(value, 4_000, 77)))));
    }

    private static void change(String name, MembershipChange change) {
        request(
                "request.change_membership." + name,
                new Request.ChangeMembership("secret", change));
    }

    private static void user(String name, UserChange change) {
        request("request.change_user." + name, new Request.ChangeUser("secret", change));
    }

    private static void request(String name, Request request) {
        FRAMES.put(name, new RequestFrame(0, 0x0A0B, request));
    }

    private static void response(String name, Response response) {
        FRAMES.put(name, new ResponseFrame(0x0A0B, response));
    }

    private static Map<String, String> golden() throws IOException {
        Properties lines = new Properties();
        try (InputStream in =
                GoldenFramesTest.class.getResourceAsStream("/golden/frames.properties")) {
            lines.load(in);
        }
        return lines.stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, lines::getProperty));
    }

    private static String encode(Object frame) {
        ByteBuf out = Unpooled.buffer();
        if (frame instanceof RequestFrame request) {
            MessageCodec.encode(request, out);
        } else {
            MessageCodec.encode((ResponseFrame) frame, out);
        }
        return ByteBufUtil.hexDump(out);
    }

    private static Object decode(String name, String hex) {
        ByteBuf in = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
        return name.startsWith("request.")
                ? MessageCodec.decodeRequest(in)
                : MessageCodec.decodeResponse(in);
    }

    @Test
    void everyMessageIsWrittenAsEver() throws IOException {
        Map<String, String> written = new LinkedHashMap<>();
        FRAMES.forEach((name, frame) -> written.put(name, encode(frame)));
        assertThat(written).containsExactlyInAnyOrderEntriesOf(golden());
    }

    @Test
    void everyMessageIsReadAsEver() throws IOException {
        Map<String, Object> read = new LinkedHashMap<>();
        golden().forEach((name, hex) -> read.put(name, decode(name, hex)));
        assertThat(read).containsExactlyInAnyOrderEntriesOf(FRAMES);
    }

    @ParameterizedTest
    @EnumSource(Request.Kind.class)
    void everyKindOfRequestHasItsBytesPinned(Request.Kind kind) {
        assertThat(FRAMES.values())
                .filteredOn(RequestFrame.class::isInstance)
                .anyMatch(frame -> ((RequestFrame) frame).request().kind() == kind);
    }

    @ParameterizedTest
    @EnumSource(Response.Kind.class)
    void everyKindOfResponseHasItsBytesPinned(Response.Kind kind) {
        assertThat(FRAMES.values())
                .filteredOn(ResponseFrame.class::isInstance)
                .anyMatch(frame -> ((ResponseFrame) frame).response().kind() == kind);
    }

    @Test
    void everyRecordOfAMessageHasAKind() {
        assertThat(Stream.of(Request.Kind.values()).<Class<?>>map(Request.Kind::type))
                .hasSameElementsAs(records(Request.class).toList());
        assertThat(Stream.of(Response.Kind.values()).<Class<?>>map(Response.Kind::type))
                .hasSameElementsAs(
                        records(Response.class)
                                .filter(type -> type != Response.MarkedUsers.class)
                                .toList());
    }

    @Test
    void markedUsersAreAPageOfUsersAndField4() {
        Response.Users page =
                new Response.Users(
                        List.of(
                                new Response.User("a", true, List.of()),
                                new Response.User("b", true, List.of())));
        ResponseFrame marked = new ResponseFrame(1, new Response.MarkedUsers(page, Set.of("b")));
        ByteBuf expected = Unpooled.buffer();
        MessageCodec.encode(new ResponseFrame(1, page), expected);
        expected.writeByte(4).writeShort(1).writeByte(0b10);

        ByteBuf actual = Unpooled.buffer();
        MessageCodec.encode(marked, actual);
        assertThat(actual).isEqualTo(expected);
        assertThat(MessageCodec.decodeResponse(actual)).isEqualTo(marked);
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type)
                : Stream.of(type.getPermittedSubclasses()).flatMap(GoldenFramesTest::records);
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void errorCodesReadBackAsThemselves(ErrorCode code) {
        assertThat(readCode(code.code(), ErrorCode.class)).isEqualTo(code);
    }

    @ParameterizedTest
    @EnumSource(EndReason.class)
    void endReasonsReadBackAsThemselves(EndReason reason) {
        assertThat(readCode(reason.code(), EndReason.class)).isEqualTo(reason);
    }

    @Test
    void anUnknownCodeIsRejected() {
        assertThatThrownBy(() -> readCode(200, EndReason.class))
                .isInstanceOf(ProtocolException.class)
                .hasMessage("unknown EndReason 200");
    }

    private static <T> T readCode(int code, Class<T> type) {
        return WireCodec.WIRE.read(Unpooled.buffer().writeByte(code), type);
    }

    @Test
    void errorCodesAreTheNumbersThatClientsKnow() {
        assertThat(Arrays.stream(ErrorCode.values()).map(code -> code.code() + " " + code))
                .containsExactly(
                        "1 BUSY",
                        "2 MALFORMED",
                        "3 UNSUPPORTED_VERSION",
                        "4 SESSION_EXPIRED",
                        "5 DENIED",
                        "6 INVALID_NAME",
                        "7 INVALID_TTL",
                        "8 NOT_AVAILABLE",
                        "9 ALREADY_HELD",
                        "10 NOT_HOLDER",
                        "11 QUEUE_FULL",
                        "12 CANCELLED",
                        "13 ALREADY_COMPLETED",
                        "14 TOO_MANY_REQUESTS",
                        "15 TOO_MANY_SESSIONS",
                        "16 WRONG_KIND",
                        "17 DEADLOCK",
                        "18 UPGRADE_NOT_ALLOWED",
                        "19 CHANGE_REFUSED",
                        "20 LIMIT_REACHED",
                        "21 TOO_MANY_PERMITS");
    }

    @Test
    void aSecretStaysOutOfLogs() {
        assertThat(FRAMES.get("request.hello.login").toString())
                .contains("billing")
                .doesNotContain("secret");
        assertThat(FRAMES.get("request.attach").toString())
                .doesNotContain(Long.toString(SECRET.high()), Long.toString(SECRET.low()));
    }
}
