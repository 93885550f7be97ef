package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The manual shows the classes that this module tests. */
class RecipesPageTest {
    @ParameterizedTest
    @CsvSource({
        "docs/integrations/switching.md, LockStage",
        "docs/integrations/switching.md, SwitchingKeys",
        "docs/integrations/switching.md, BothLockProviders",
        "docs/integrations/redisson.md, RedissonTokens",
        "docs/integrations/redisson.md, LockClient",
        "docs/develop/run-once.md, Once",
        "docs/develop/run-once.md, LockedOnce",
        "docs/integrations/coming-from.md, RaftLockExecutor"
    })
    void thePageHasTheTestedCode(String page, String type) throws IOException {
        String source =
                Files.readString(Path.of("src/test/java/io/raftlock/migration", type + ".java"));

        assertThat(Files.readString(SourceTree.file(page)))
                .containsIgnoringWhitespaces(source.replaceAll("(?m)^(package|import) .*", ""));
    }
}
