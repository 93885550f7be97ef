package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;

/** Notices in the quick suite when a change to the sources breaks the patch of a planted bug. */
class SabotagePatchesTest {
    @Test
    void eachBugMatchesOnce() {
        Path sources = Path.of(Sabotage.DEFAULT_SOURCES);
        for (String bug : Sabotage.names()) {
            assertThat(Sabotage.changes(bug))
                    .isNotEmpty()
                    .allSatisfy(
                            change ->
                                    assertThatNoException()
                                            .as("%s in Sabotage", bug)
                                            .isThrownBy(() -> change.patched(sources)));
        }
    }
}
