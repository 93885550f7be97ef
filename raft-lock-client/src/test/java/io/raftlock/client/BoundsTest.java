package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.internal.link.Endpoints;
import io.raftlock.io.HostPort;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What users hand in: accepted and kept as it is, or refused at once. */
class BoundsTest {
    private final RaftLockClient.Builder builder = RaftLockClient.builder();

    @Test
    void aMaxHoldIsRoundedUpToMilliseconds() {
        assertThat(maxHold(Duration.ofNanos(1))).isEqualTo(1);
        assertThat(maxHold(Duration.ofNanos(1_000_000))).isEqualTo(1);
        assertThat(maxHold(Duration.ofNanos(1_000_001))).isEqualTo(2);
        assertThat(maxHold(Duration.ofSeconds(315_360_000))).isEqualTo(315_360_000_000L);
    }

    private static long maxHold(Duration duration) {
        return AcquireOptions.defaults().maxHold(duration).values.maxHoldMillis;
    }

    @Test
    void optionsAreCopiesThatKeepTheOthers() {
        AcquireOptions one = AcquireOptions.defaults().metadata("a");
        AcquireOptions two = one.maxHold(Duration.ofSeconds(1));
        assertThat(one.values.maxHoldMillis).isZero();
        assertThat(two.values.metadata).isEqualTo("a");
        assertThat(two.onProgress(place -> {}).values.maxHoldMillis).isEqualTo(1_000);
    }

    @Test
    void longTextIsRefused() {
        String longest = "\u00e9".repeat(512);
        AcquireOptions options = AcquireOptions.defaults().metadata(longest);
        assertThat(options.values.metadata).isEqualTo(longest);
        assertThatThrownBy(() -> options.metadata(longest + "x"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> builder.clientName(longest + "x"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    static Stream<Duration> badTtls() {
        return Stream.of(
                Duration.ZERO,
                Duration.ofMillis(499),
                Duration.ofDays(1).plusMillis(1),
                Duration.ofSeconds(Long.MAX_VALUE),
                Duration.ofSeconds(-1));
    }

    @ParameterizedTest
    @MethodSource("badTtls")
    void aTimeToLiveOutOfBoundsIsRefused(Duration ttl) {
        assertThatThrownBy(() -> builder.sessionTtl(ttl))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("from 0.5 s to 86400 s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":",
                "host",
                "host:",
                ":1",
                "host:0",
                "host:65536",
                "host:-1",
                "a:b",
                "::1:7400",
                "host:1x",
                " :1"
            })
    void anEndpointThatIsNoneIsRefused(String endpoint) {
        assertThatThrownBy(() -> builder.endpoints(endpoint))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("host:port");
    }

    @ParameterizedTest
    @ValueSource(strings = {"host:1", "10.0.0.1:7400", "[::1]:65535", "a.example.org:80"})
    void anEndpointIsKeptAsItIs(String endpoint) {
        assertThat(Endpoints.parse(endpoint).get(0)).hasToString(endpoint);
    }

    @Test
    void endpointsMayHaveBlanksAroundThemAndCommasBetweenThem() {
        List<HostPort> both = List.of(new HostPort("a", 1), new HostPort("b", 2));
        assertThat(Endpoints.parse("a:1, b:2".split(","))).isEqualTo(both);
        assertThat(Endpoints.parse("a:1,b:2")).isEqualTo(both);
        assertThat(Endpoints.parse(" a:1 ", "\tb:2\n")).isEqualTo(both);
    }

    @Test
    void anEmptyEndpointIsNamedAmongTheOthers() {
        assertThatThrownBy(() -> builder.endpoints("a:1, ,b:2".split(",")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one of \"a:1, ,b:2\" is empty");
    }

    @Test
    void aClientNeedsAnEndpointAndAPositiveTimeout() {
        assertThatThrownBy(builder::build).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> builder.requestTimeout(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void tokensAreOrderedByTimeOfGrant() {
        FencingToken token = new FencingToken((7L << 12) + 5);
        assertThat(token.logIndex()).isEqualTo(7);
        assertThat(token).isLessThan(new FencingToken(8L << 12));
        assertThatThrownBy(() -> new FencingToken(-1)).isInstanceOf(IllegalArgumentException.class);
    }
}
