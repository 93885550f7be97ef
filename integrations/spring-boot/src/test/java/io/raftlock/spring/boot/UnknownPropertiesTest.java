package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.mock.env.MockEnvironment;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What the log says about properties that the starter does not have. */
@ExtendWith(OutputCaptureExtension.class)
class UnknownPropertiesTest {
    private static final String VALUE = "made-up-secret";

    /** Takes upper-case names for environment variables. */
    private static ConfigurableEnvironment environment(Map<String, String> settings) {
        Map<String, Object> variables = new HashMap<>();
        Map<String, Object> properties = new HashMap<>();
        settings.forEach(
                (name, value) ->
                        (name.matches("[A-Z_0-9]+") ? variables : properties).put(name, value));
        ConfigurableEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addLast(new MapPropertySource("file", properties));
        environment
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource("systemEnvironment", variables));
        return environment;
    }

    private static List<String> check(Map<String, String> settings, CapturedOutput output) {
        int before = output.length();
        Map<String, String> lenient = new HashMap<>(settings);
        lenient.put(StartupErrors.STRICT, "false");
        new UnknownProperties(environment(lenient))
                .postProcessBeanFactory(new DefaultListableBeanFactory());
        return output.toString()
                .substring(before)
                .lines()
                .filter(line -> line.contains("UnknownProperties"))
                .toList();
    }

    @Test
    void theApplicationStopsWithAllUnknownNamesAndNoValue() {
        UnknownProperties check =
                new UnknownProperties(
                        environment(Map.of("raft-lock.tls.ca", VALUE, "RAFTLOCK_ENDPOINT", VALUE)));

        assertThatThrownBy(() -> check.postProcessBeanFactory(new DefaultListableBeanFactory()))
                .hasMessageContainingAll("raft-lock.tls.authority", "RAFTLOCK_ENDPOINTS")
                .hasMessageNotContaining(VALUE);
    }

    @ParameterizedTest
    @CsvSource({
        "WARN, raft-lock.endpoint, raft-lock.endpoints",
        "WARN, raft-lock.max-wait, raft-lock.locked.max-wait",
        "WARN, raft-lock.embedded.max-wait, raft-lock.locked.max-wait",
        "WARN, raftLock.sessionTtls, raft-lock.session-ttl",
        "WARN, raft-lock.credentials.password, raft-lock.credentials.secret",
        "WARN, raft-lock.embedded.members[2].clients, raft-lock.embedded.members[0].client",
        "WARN, RAFTLOCK_SESSION_TTL, RAFTLOCK_SESSIONTTL",
        "WARN, RAFT_LOCK_ENDPOINT, RAFTLOCK_ENDPOINTS",
        "ERROR, raft-lock.tls.ca, raft-lock.tls.authority",
        "ERROR, raft-lock.tsl.authority, raft-lock.tls.authority",
        "ERROR, raft-lock.ssl.bundle, raft-lock.tls.bundle",
        "ERROR, raft-lock.tls.enable, raft-lock.tls.enabled",
        "ERROR, RAFTLOCK_TLS_CA, RAFTLOCK_TLS_AUTHORITY",
        "ERROR, RAFT_LOCK_TLS_CA, RAFTLOCK_TLS_AUTHORITY"
    })
    void anUnknownNameIsLoggedWithTheNearestAndWithoutItsValue(
            String level, String name, String nearest, CapturedOutput output) {
        assertThat(check(Map.of(name, VALUE), output))
                .singleElement()
                .asString()
                .contains(level, name + " is ignored; did you mean " + nearest + "?")
                .doesNotContain(VALUE);
    }

    @Test
    void aValueForAGroupIsDirectedToItsSwitch(CapturedOutput output) {
        assertThat(check(Map.of("raft-lock.tls", "true"), output))
                .singleElement()
                .asString()
                .contains("did you mean raft-lock.tls.enabled?");
    }

    @Test
    void aValueThatBecamePartOfTheNameIsNotLogged(CapturedOutput output) {
        assertThat(check(Map.of("raft-lock.credentials.secret:" + VALUE, ""), output))
                .singleElement()
                .asString()
                .contains("raft-lock.credentials.secret:... is ignored")
                .doesNotContain(VALUE);
    }

    @ParameterizedTest
    @CsvSource({"authority, ca.pem", "bundle, locks", "enabled, false"})
    void aSlipIsOnlyAWarningIfTlsIsOnOrOffOnPurpose(
            String name, String value, CapturedOutput output) {
        assertThat(check(Map.of("raft-lock.tls.ca", VALUE, "raft-lock.tls." + name, value), output))
                .singleElement()
                .asString()
                .contains("WARN");
    }

    @Test
    void aSettingOfTheNodeIsDirectedToItsOptions(CapturedOutput output) {
        assertThat(check(Map.of("raft-lock.embedded.admin-secret", VALUE), output))
                .singleElement()
                .asString()
                .endsWith("belong under raft-lock.embedded.options");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft-lock.session-ttl",
                "raftLock.sessionTtl",
                "raft_lock.session_ttl",
                "raft-lock.session.ttl",
                "RAFTLOCK_SESSIONTTL",
                "RAFT_LOCK_SESSION_TTL",
                "RAFT_LOCK_SESSIONTTL",
                "RAFTLOCK_SESSION_TTL"
            })
    void aSpellingIsReportedExactlyIfSpringDoesNotBindIt(String name, CapturedOutput output) {
        Map<String, String> settings = Map.of(name, "7s");
        Duration bound =
                Binder.get(environment(settings))
                        .bindOrCreate("raft-lock", RaftLockProperties.class)
                        .sessionTtl();
        assertThat(check(settings, output)).hasSize(bound.toSeconds() == 7 ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft-lock.endpoints[1]",
                "raft-lock.tls",
                "raft-lock.embedded.members[12].raft",
                "raft-lock.embedded.options[session.min-ttl]",
                "raft-locksmith.name",
                "RAFTLOCK_EMBEDDED_MEMBERS_1_ID",
                "RAFT_LOCK_ENDPOINTS_0",
                "RAFT_LOCK_TOKEN",
                "RAFT_LOCK_NAME",
                "RAFT_LOCK_CA",
                "RAFT_LOCK_SESSION_MIN_TTL",
                "RAFT_LOCK_SERVICE_HOST",
                "RAFTLOCK_PORT_7401_TCP_ADDR"
            })
    void elementsEmptyGroupsAndNamesOfOtherProgramsAreNotReported(
            String name, CapturedOutput output) {
        assertThat(check(Map.of(name, ""), output)).isEmpty();
    }

    @Test
    void everyPropertyThatAnIdeOffersIsKnown(CapturedOutput output) throws IOException {
        String metadata =
                Files.readString(
                        SourceTree.file(
                                "integrations/spring-boot/target/classes/META-INF/spring-configuration-metadata.json"));
        Map<String, String> offered = new HashMap<>();
        Pattern.compile("\"name\": \"(raft-lock\\.[^\"]+)\"")
                .matcher(metadata)
                .results()
                .forEach(name -> offered.put(name.group(1), ""));
        assertThat(offered).containsKeys("raft-lock.tls.bundle", "raft-lock.embedded.temporary");
        assertThat(check(offered, output)).isEmpty();
    }

    @Test
    void withoutStrictTheApplicationStartsAndTheErrorPrecedesTheClient(CapturedOutput output) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                .withPropertyValues("raft-lock.endpoints=127.0.0.1:1", "raft-lock.tls.ca=ca.pem")
                .withPropertyValues("raft-lock.strict=false")
                .withBean(
                        RaftLockClientBuilderCustomizer.class,
                        () -> builder -> assertThat(output).contains("sent unencrypted"))
                .run(context -> assertThat(context).hasSingleBean(RaftLockClient.class));
    }
}
