package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finding the leader, and finding it again. */
class LeaderSearchTest extends SimulatedClient {

    @ParameterizedTest
    @ValueSource(strings = {"version 1", "versions 1 to 5"})
    void aNodeOfAnOldReleaseIsNamedWithTheWayOut(String spoken) {
        cluster.answers(
                Request.Hello.class,
                new Response.Refused(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "this node speaks protocol %s, the client 6 to 6".formatted(spoken)));
        CompletableFuture<?> tried = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(TTL);
        assertThat(failureOf(tried))
                .hasMessageContaining(
                        "10.0.0.1:1 (runs a release older than 0.5.0: upgrade the cluster, or use");
        assertThat(cluster.received).containsOnly(new Request.Hello(6, 6));
    }

    @Test
    void aHintIsFollowedAtOnce() {
        cluster.elect(2);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(15));
        assertThat(valueOf(future).isHeld()).isTrue();
    }

    @Test
    void aNodeThatHearsOfALeaderTellsTheClientsThatWaitThere() {
        for (int elected = 0; elected < 3; elected++) {
            cluster.elect(-1);
            CompletableFuture<LockGrant> future = lock.acquireAsync();
            loop.advance(Duration.ofSeconds(2));
            assertThat(future).isNotDone();
            cluster.elect(elected);
            cluster.connects.clear();
            cluster.nodes.forEach(ScriptedCluster.Node::nameLeader);
            assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(30));
            LockGrant grant = valueOf(future);
            assertThat(grant.isHeld()).isTrue();
            assertThat(cluster.connects).hasSizeLessThanOrEqualTo(1);
            grant.releaseAsync();
            loop.advance(ROUND_TRIP);
        }
    }

    @Test
    void afterAResetTheLeaderIsTriedFirst() {
        grant();
        for (int round = 0; round < 3; round++) {
            loop.advance(TTL);
            cluster.connects.clear();
            cluster.cutConnections();
            loop.advance(Duration.ofSeconds(1));
            assertThat(cluster.connects)
                    .startsWith(cluster.nodes.get(0).address)
                    .hasSizeLessThan(3);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {70, 90, 110, 130, 150, 170, 200, 250})
    void theSuccessorOfACrashedLeaderIsFoundAsSoonAsItLeads(long electionMillis) {
        grant().releaseAsync();
        loop.advance(TTL);
        cluster.connects.clear();
        cluster.kill(0);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(electionMillis));

        cluster.elect(1);
        cluster.nodes.forEach(ScriptedCluster.Node::nameLeader);

        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(30));
        assertThat(cluster.connects).hasSizeLessThanOrEqualTo(5);
    }

    @Test
    void nodesThatNameEachOtherAreNotAskedWithoutPause() {
        cluster.elect(-1);
        cluster.nodes.get(0).hint = cluster.nodes.get(1).address.toString();
        cluster.nodes.get(1).hint = cluster.nodes.get(0).address.toString();
        cluster.nodes.get(2).hint = cluster.nodes.get(0).address.toString();
        lock.acquireAsync();
        loop.advance(Duration.ofSeconds(10));
        assertThat(cluster.connects.size()).isBetween(10, 70);
    }

    @Test
    void aNodeThatIsLearntIsUsed() {
        HostPort late = new HostPort("10.0.0.9", 9);
        ScriptedCluster.Node node = cluster.new Node(late);
        cluster.nodes.add(node);
        cluster.elect(3);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(100));
        assertThat(valueOf(future).isHeld()).isTrue();
        assertThat(cluster.connects).contains(late);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void afterALeaderKillAWaitingClientIsServedWithinThreeSeconds(long seed) {
        grant().releaseAsync();
        loop.advance(Duration.ofMillis(seed * 137));
        cluster.kill(0);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(1_300));
        cluster.elect(1 + (int) seed % 2);
        loop.advance(Duration.ofMillis(700));
        assertThat(future).isCompleted();
    }

    @Test
    void aLeaderThatStopsAnsweringIsLeftAndItsSessionGoesOn() {
        LockGrant grant = grant();
        cluster.nodes.get(0).silent = true;
        CompletableFuture<LockGrant> other = client.lock("other").acquireAsync();
        loop.advance(Duration.ofMillis(1_300));
        cluster.elect(1);
        loop.advance(Duration.ofMillis(2_500));
        assertThat(valueOf(other).isHeld()).isTrue();
        assertThat(grant.isHeld()).isTrue();
        assertThat(server.sessions()).hasSize(1);
        assertThat(client.sessionState()).isEqualTo(SessionState.ACTIVE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderThatLostItsMajorityUnawaresIsLeftInTime(boolean reconnect) {
        LockGrant grant = grant();
        cluster.nodes.get(0).deposed = true;
        cluster.elect(1);
        if (reconnect) {
            cluster.cutConnections();
        }
        loop.advance(TTL.multipliedBy(3));
        assertThat(grant.isHeld()).isTrue();
        assertThat(server.isHeld("k")).isTrue();
        assertThat(client.sessionState()).isEqualTo(SessionState.ACTIVE);
    }

    @Test
    void aLeaderThatStepsDownNamesItsSuccessorToAClientWithoutASpare() throws Exception {
        thread.call(() -> client.describe("k"));
        loop.advance(TTL);
        cluster.elect(2);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(20));
        assertThat(valueOf(future).isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLeaderThatHandsOverIsGivenTimeToNameItsSuccessor(int successor) {
        openSession();
        loop.advance(TTL);
        cluster.elect(-1);
        cluster.connects.clear();
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(500));
        assertThat(cluster.connects).isEmpty();

        cluster.elect(successor);
        cluster.nodes.get(0).nameLeader();

        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(15));
        assertThat(cluster.connects).isSubsetOf(cluster.nodes.get(successor).address);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aNodeThatIsNamedBeforeItLeadsIsGivenTimeToBegin(int successor) {
        openSession();
        loop.advance(TTL);
        cluster.elect(-1);
        cluster.connects.clear();
        cluster.nodes.get(0).hint = cluster.nodes.get(successor).address.toString();
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofMillis(140));
        cluster.elect(successor);
        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(10));
        assertThat(cluster.connects).isSubsetOf(cluster.nodes.get(successor).address);
    }

    @Test
    void withoutASpareALeaderThatLostItsPlaceAndHearsNothingIsLeftSoon() throws Exception {
        thread.call(() -> client.describe("k"));
        loop.advance(TTL);
        assertThat(cluster.connections()).isOne();
        cluster.elect(-1);
        cluster.connects.clear();
        lock.acquireAsync();
        loop.advance(Duration.ofMillis(170));
        assertThat(cluster.connects).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 2_500, 3_000})
    void aRoundTripThatJumpsCostsNoLock(long millis) {
        List<LockGrant> grants = grantsOfManyClients();

        cluster.extraNanos = request -> Duration.ofMillis(millis).toNanos();
        cluster.nodes.forEach(node -> node.connectDelay = Duration.ofMillis(millis));
        loop.advance(TTL.multipliedBy(3));

        assertThat(grants).allMatch(LockGrant::isHeld);
        assertThat(cluster.count(Request.Attach.class)).isZero();
    }

    @Test
    void aClientWhoseOwnLoopIsLateReadsItsAnswersInsteadOfDialing() throws Exception {
        thread.call(() -> client.describe("k"));
        loop.advance(TTL);
        cluster.connects.clear();
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.settle();

        loop.pause(Duration.ofSeconds(1));

        timeUntilDone(future, TTL);
        assertThat(cluster.connects).isEmpty();
    }

    @Test
    void aClientWithASpareDoesNotRushToADeadLeader() {
        grant();
        loop.advance(TTL);
        cluster.nodes.forEach(node -> node.hint = cluster.nodes.get(0).address.toString());
        cluster.connects.clear();

        cluster.kill(0);
        loop.advance(Duration.ofMillis(500));

        assertThat(cluster.connects).isEmpty();
    }

    @Test
    void aKeepAliveDoesNotWaitForTheAnswerToAttach() {
        LockGrant grant = grant();
        cluster.responseWaits = (response, push) -> response instanceof Response.Attached;
        long keepAlives = cluster.count(Request.KeepAlive.class);

        cluster.cutConnections();
        loop.advance(Duration.ofMillis(100));

        assertThat(cluster.count(Request.KeepAlive.class)).isEqualTo(keepAlives + 1);
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void connectionAttemptsBecomeRareWhileNobodyAnswers() {
        cluster.killAll();
        lock.acquireAsync();
        loop.advance(Duration.ofSeconds(10));
        int first = cluster.connects.size();
        assertThat(first).isBetween(10, 25);
        loop.advance(Duration.ofSeconds(100));
        assertThat(cluster.connects.size() - first).isBetween(100, 210);
    }

    @Test
    void shortSuccessesDoNotResetThePauses() {
        grant();
        cluster.connects.clear();
        for (int at = 0; at < 100; at++) {
            cluster.cutConnections();
            loop.advance(Duration.ofMillis(100));
        }
        assertThat(cluster.connects.size()).isLessThan(30);
    }

    @ParameterizedTest
    @ValueSource(longs = {400, 800, 1_500, 4_000})
    void aLeaderThatConnectsMoreSlowlyThanItsFollowersIsReached(long delayMillis) {
        Duration delay = Duration.ofMillis(delayMillis);
        cluster.elect(2);
        cluster.nodes.get(2).connectDelay = delay;

        CompletableFuture<LockGrant> future = lock.acquireAsync();

        assertThat(timeUntilDone(future, Duration.ofMinutes(1))).isLessThan(delay.plusMillis(50));
        assertThat(valueOf(future).isHeld()).isTrue();
        assertThat(cluster.connections()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aHolderKeepsItsLockIfTheNextLeaderConnectsSlowly(int leader) {
        LockGrant grant = grant();
        cluster.nodes.get(leader).connectDelay = Duration.ofMillis(1_500);

        cluster.cutConnections();
        cluster.elect(leader);
        loop.advance(TTL.multipliedBy(2));

        assertThat(grant.isHeld()).isTrue();
    }

    /** Gives 50 clients a lock each, and spreads their keep-alives over one period. */
    private List<LockGrant> grantsOfManyClients() {
        List<LockGrant> grants = new ArrayList<>();
        for (int seed = 1; seed <= 50; seed++) {
            CompletableFuture<LockGrant> future = newClient(seed).lock("k" + seed).acquireAsync();
            loop.advance(PERIOD.dividedBy(50));
            grants.add(valueOf(future));
        }
        loop.advance(TTL);
        cluster.connects.clear();
        return grants;
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 1_500, 2_000, 2_500, 3_000, 3_500})
    void holdersKeepTheirLocksIfTheLeaderPausesAndAllOtherNodesConnectSlowly(long delayMillis) {
        List<LockGrant> grants = grantsOfManyClients();
        cluster.nodes
                .subList(1, 3)
                .forEach(node -> node.connectDelay = Duration.ofMillis(delayMillis));

        cluster.nodes.get(0).silent = true;
        loop.advance(Duration.ofSeconds(1));
        cluster.elect(1);
        loop.advance(TTL.multipliedBy(2));

        assertThat(grants.stream().filter(LockGrant::isHeld).count()).isEqualTo(grants.size());
        assertThat(cluster.nodes.get(1).connections).hasSameSizeAs(grants);
        assertThat(cluster.nodes.get(2).connections).hasSameSizeAs(grants);
        assertThat(cluster.nodes.get(0).connections).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 3_000, 3_500, 4_000, 4_500, 5_000})
    void holdersKeepTheirLocksIfConnectionsToTheLeaderAreStuckForAWhile(long stuckMillis) {
        List<LockGrant> grants = grantsOfManyClients();

        cluster.nodes.get(0).silent = true;
        cluster.cutConnections();
        loop.advance(Duration.ofMillis(stuckMillis));
        cluster.speakAgain();
        loop.advance(TTL.multipliedBy(2));

        assertThat(grants.stream().filter(LockGrant::isHeld).count()).isEqualTo(grants.size());
        assertThat(cluster.connections()).isEqualTo(2 * grants.size());
    }

    @Test
    void aLeaderWhoseConnectionsAreStuckIsRedialedAtLeastEveryTwoSeconds() {
        ScriptedCluster.Node leader = cluster.nodes.get(0);
        leader.silent = true;
        lock.acquireAsync();
        loop.advance(Duration.ofSeconds(2));

        for (int round = 0; round < 100; round++) {
            cluster.connects.clear();
            loop.advance(Duration.ofMillis(2_050));
            assertThat(cluster.connects).as("round %d", round).contains(leader.address);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {800, 1_500, 3_000, 4_500})
    void aLeaderThatConnectsSlowlyGetsAboutOneConnectionASecondFromEachClient(long delayMillis) {
        List<LockGrant> grants = grantsOfManyClients();
        ScriptedCluster.Node leader = cluster.nodes.get(0);
        leader.connectDelay = Duration.ofMillis(delayMillis);

        cluster.cutConnections();
        loop.advance(TTL.multipliedBy(2));

        assertThat(grants).allMatch(LockGrant::isHeld);
        assertThat(cluster.connects.stream().filter(leader.address::equals).count())
                .isLessThanOrEqualTo(grants.size() * (2 + delayMillis / 1_000));
    }

    @Test
    void anUnreachableLeaderDoesNotDelayTheSearchForItsSuccessor() {
        cluster.elect(2);
        cluster.nodes.get(2).unreachable = true;
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));

        cluster.elect(1);
        cluster.nodes.forEach(ScriptedCluster.Node::nameLeader);

        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(600));
        assertThat(valueOf(future).isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {310, 450, 700})
    void aClusterThatIsFarAwayIsFoundAndServes(long oneWayMillis) {
        Duration oneWay = Duration.ofMillis(oneWayMillis);
        ScriptedCluster far = new ScriptedCluster(loop, oneWay.toNanos());
        far.elect(2);
        RaftLockClient client =
                builder()
                        .endpoints(far.endpoints())
                        .build(TestPlatform.of(loop, far, oneWayMillis));
        CompletableFuture<LockGrant> future = client.lock("k").acquireAsync();
        assertThat(timeUntilDone(future, oneWay.multipliedBy(20))).isGreaterThan(oneWay);
        int connects = far.connects.size();
        loop.advance(TTL.multipliedBy(6));
        assertThat(valueOf(future).isHeld()).isTrue();
        assertThat(far.connects).hasSize(connects);
        assertThat(far.violations).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodesThatDoNotAnswerDoNotHoldUpTheSearch(boolean connect) {
        for (ScriptedCluster.Node node : cluster.nodes.subList(0, 2)) {
            node.silent = connect;
            node.unreachable = !connect;
        }
        cluster.elect(2);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        assertThat(timeUntilDone(future, TTL)).isLessThan(Duration.ofMillis(1_200));
    }

    @Test
    void ofTheNodesThatWereTriedOnlyTheLeaderAndASpareKeepTheirConnections() {
        cluster.nodes.forEach(node -> node.silent = true);
        CompletableFuture<LockGrant> future = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(2));
        assertThat(cluster.connections()).isBetween(3, 4);
        cluster.speakAgain();
        timeUntilDone(future, TTL);
        loop.advance(PERIOD);
        assertThat(cluster.connections()).isEqualTo(2);
    }
}
