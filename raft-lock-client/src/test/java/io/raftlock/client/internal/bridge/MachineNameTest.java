package io.raftlock.client.internal.bridge;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;

import io.raftlock.client.RaftLockClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** What a client says about where it runs. */
class MachineNameTest {
    @TempDir private Path directory;

    @Test
    void whatTheEnvironmentSaysComesFirst() throws IOException {
        Path file = Files.writeString(directory.resolve("hostname"), "of-the-file\n");
        assertThat(MachineName.find(Map.of("HOSTNAME", "of-the-shell"), file))
                .isEqualTo("of-the-shell");
        assertThat(MachineName.find(Map.of("HOSTNAME", " "), file)).isEqualTo("of-the-file");
        assertThat(MachineName.find(Map.of(), file)).isEqualTo("of-the-file");
    }

    @Test
    void aMachineThatSaysNothingIsCalledByItsAddress() {
        assertThat(MachineName.find(Map.of(), directory.resolve("none")))
                .isNotBlank()
                .doesNotStartWith("127.");
    }

    @Test
    void nobodyAsksANameServiceForTheMachinesOwnName() {
        ArchRule rule =
                noClasses()
                        .should()
                        .callMethod(InetAddress.class, "getLocalHost")
                        .orShould()
                        .callMethod(InetAddress.class, "getHostName")
                        .orShould()
                        .callMethod(InetAddress.class, "getCanonicalHostName");
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        JavaClasses main =
                new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.raftlock.client");
        assertThat(main.contain(RaftLockClient.class)).isTrue();
        rule.check(main);
    }
}
