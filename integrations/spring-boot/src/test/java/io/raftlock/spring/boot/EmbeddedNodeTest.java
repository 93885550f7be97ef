package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.embedded.EmbeddedNodeException;
import io.raftlock.harness.host.LoopbackPorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A program that carries its cluster itself. */
@ExtendWith(OutputCaptureExtension.class)
class EmbeddedNodeTest {
    @TempDir private Path folder;

    /** Hears of failures. */
    @Configuration
    @EnableAutoConfiguration
    static class Listener {
        final CompletableFuture<EmbeddedNodeException> failure = new CompletableFuture<>();

        @EventListener
        void failed(EmbeddedNodeException thrown) {
            failure.complete(thrown);
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class Program {
        /** Needs a lock while the program starts. */
        @Bean
        Boolean isMigrated(RaftLockClient client) throws Exception {
            return client.lock("migration").call(() -> true);
        }
    }

    private static ConfigurableApplicationContext start(
            Class<?> program, Path directory, String... properties) {
        LoopbackPorts ports = new LoopbackPorts();
        return new SpringApplicationBuilder(program)
                .properties(properties)
                .run(
                        "--server.port=0",
                        "--management.endpoint.health.show-details=always",
                        "--management.health.raft-lock-node.enabled=true",
                        "--raft-lock.embedded.node-id=n1",
                        "--raft-lock.embedded.options.bootstrap=true",
                        "--raft-lock.embedded.data-dir=" + directory,
                        "--raft-lock.embedded.members[0].id=n1",
                        "--raft-lock.embedded.members[0].raft=127.0.0.1:" + ports.next(),
                        "--raft-lock.embedded.members[0].client=127.0.0.1:" + ports.next(),
                        "--raft-lock.embedded.options[session.min-ttl]=1s");
    }

    @Test
    void theNodeServesTheProgramFromItsStartToItsEnd() throws Exception {
        try (ConfigurableApplicationContext program = start(Program.class, folder)) {
            assertThat(program.getBean("isMigrated")).isEqualTo(true);
            assertThat(ActuatorTest.health(program, "/raftLockNode"))
                    .contains("\"status\":\"UP\"", "\"node\":\"n1 ");
        }
        assertThat(folder).isNotEmptyDirectory();
    }

    @Test
    void aNodeThatCannotStartIsReportedAndTheProgramGoesOn(CapturedOutput output) throws Exception {
        Path file = Files.createFile(folder.resolve("file"));

        try (ConfigurableApplicationContext program = start(Listener.class, file)) {
            assertThat(program.getBean(Listener.class).failure).isCompleted();
            assertThat(output).contains("the embedded node n1 has stopped");
            assertThat(ActuatorTest.health(program, "/raftLock"))
                    .contains("\"node\":\"n1 has failed: ", file.toString());
            assertThat(ActuatorTest.health(program, "/raftLockNode")).contains("OUT_OF_SERVICE");
        }
    }

    @Test
    void aNodeThatWouldBeOpenUnaskedFailsTheStartup() {
        String exposed =
                "raft-lock.embedded.options[admin-address]=0.0.0.0:" + new LoopbackPorts().next();

        assertThatThrownBy(() -> start(Listener.class, folder, exposed).close())
                .hasMessageContainingAll(
                        "raft-lock.embedded is invalid: tls: missing", "insecure: true");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void anInvalidSettingFailsTheStartup() {
        assertThatThrownBy(
                        () ->
                                start(
                                                Listener.class,
                                                folder,
                                                "raft-lock.embedded.options[admin-secret]=")
                                        .close())
                .hasMessageContaining(
                        "raft-lock.embedded is invalid: admin-secret: found 0 characters");
    }
}
