package io.raftlock.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

class ClusterOperatorTest {
    private static final Duration BOUND = Duration.ofSeconds(30);
    private static final MemberAddresses N1 = new MemberAddresses("n1", "h:1", "127.0.0.1:1");
    private static final MemberAddresses N2 = new MemberAddresses("n2", "h:2", "127.0.0.1:1");
    private static final MembershipChange.Replace REPLACE = new MembershipChange.Replace("n2", N2);
    private static final Response REFUSED =
            new Response.Refused(ErrorCode.CHANGE_REFUSED, "n2 still answers");

    private final Deque<Response> toChange = new ArrayDeque<>();
    private final List<Response> answers = new ArrayList<>();
    private final ScriptedNode leader = new ScriptedNode(this::answer);
    private final ScriptedNode follower =
            new ScriptedNode(
                    request ->
                            Optional.of(
                                    switch (request.kind()) {
                                        case HELLO -> new Response.Welcome(6, "n2");
                                        case DESCRIBE_MEMBERSHIP ->
                                                membership(1, MemberState.VOTER);
                                        default -> new Response.NotLeader(leader.address());
                                    }));

    private volatile Response.Membership membership = membership(3, MemberState.VOTER);

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @Test
    void aChangeIsAskedForUntilItIsAcceptedAndIsOverWhenAllVote() {
        toChange.addAll(List.of(REFUSED, new Response.ChangeAccepted(7)));
        operator().change(REPLACE, BOUND, this::take);
        assertThat(answers).containsExactly(REFUSED, new Response.ChangeAccepted(7));
    }

    @Test
    void aChangeThatIsCompleteThoughItsAnswerWasLostIsNotAskedForAgain() {
        toChange.add(new Response.Unknown("the leader changed"));
        operator()
                .change(
                        REPLACE,
                        BOUND,
                        answer -> {
                            answers.add(answer);
                            membership = membership(9, MemberState.VOTER);
                        });
        assertThat(answers).hasSize(1);
    }

    @Test
    void aNodeThatCatchesUpDoesNotCompleteAChangeThatNoLeaderReceived() {
        toChange.addAll(List.of(new Response.NotLeader(""), new Response.ChangeAccepted(7)));
        operator()
                .change(
                        REPLACE,
                        BOUND,
                        answer -> {
                            membership = membership(5, MemberState.VOTER);
                            take(answer);
                        });
        assertThat(answers).hasSize(2).endsWith(new Response.ChangeAccepted(7));
    }

    @Test
    void aChangeThatIsNotCompleteInTimeFailsWithTheLastAnswer() {
        toChange.add(REFUSED);
        assertThatThrownBy(() -> operator().change(REPLACE, Duration.ofMillis(300), answers::add))
                .hasMessageContaining("n2 still answers");
    }

    private ClusterOperator operator() {
        return new ClusterOperator(List.of(follower.address(), leader.address()), "secret");
    }

    private void take(Response answer) {
        answers.add(answer);
        if (answer instanceof Response.ChangeAccepted) {
            membership = membership(7, MemberState.VOTER);
        }
    }

    private Optional<Response> answer(Request request) {
        return Optional.of(
                switch (request.kind()) {
                    case HELLO -> new Response.Welcome(6, "n1");
                    case DESCRIBE_MEMBERSHIP -> membership;
                    case CHANGE_MEMBERSHIP -> {
                        assertThat(request)
                                .isEqualTo(new Request.ChangeMembership("secret", REPLACE));
                        yield toChange.size() > 1 ? toChange.remove() : toChange.element();
                    }
                    default -> throw new IllegalArgumentException("unexpected " + request);
                });
    }

    private static Response.Membership membership(long version, MemberState second) {
        return new Response.Membership(
                version,
                List.of(
                        new Response.Member(N1, MemberState.VOTER),
                        new Response.Member(N2, second)));
    }
}
