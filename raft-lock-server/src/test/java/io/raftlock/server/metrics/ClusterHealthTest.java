package io.raftlock.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.MemberState;
import io.raftlock.protocol.Response.Member;
import io.raftlock.protocol.Response.MemberView;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;

class ClusterHealthTest {
    /** Each member is the first letter of its state, in lower case if it is unreachable. */
    @ParameterizedTest
    @CsvSource({
        "V, 1, 0, 0, 0",
        "VV, 2, 0, 0, 0",
        "VVV, 3, 0, 1, 1",
        "VVv, 3, 0, 0, 1",
        "Vvv, 3, 0, 0, 1",
        "VVVv, 4, 0, 0, 1",
        "VVVVv, 5, 0, 1, 2",
        "Vaa, 1, 2, 0, 1",
        "VVJ, 2, 1, 0, 1",
        "VVVJ, 3, 1, 1, 1",
        "VVla, 3, 1, 0, 1",
        "VVVVL, 5, 0, 2, 1"
    })
    void onlyVotersThatAnswerCount(
            String members, int voters, int awaited, int tolerance, int configured) {
        List<MemberView> views = new ArrayList<>();
        for (int at = 0; at < members.length(); at++) {
            char letter = members.charAt(at);
            MemberState state =
                    switch (Character.toUpperCase(letter)) {
                        case 'A' -> MemberState.AWAITED;
                        case 'J' -> MemberState.JOINING;
                        case 'L' -> MemberState.LEAVING;
                        default -> MemberState.VOTER;
                    };
            MemberAddresses addresses = new MemberAddresses("n" + views.size(), "r:1", "c:1");
            views.add(
                    new MemberView(
                            new Member(addresses, state), Character.isUpperCase(letter), ""));
        }
        ClusterHealth health = new ClusterHealth(views);
        assertThat(
                        List.of(
                                health.voters(),
                                health.awaited(),
                                health.failureTolerance(),
                                health.configuredFailureTolerance()))
                .containsExactly(voters, awaited, tolerance, configured);
        assertThat(health.warnings()).hasSize(tolerance < configured ? 1 : 0);
    }
}
