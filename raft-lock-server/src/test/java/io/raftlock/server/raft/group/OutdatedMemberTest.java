package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.transport.OutdatedPeer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A node that is started beside a member of a release before 0.5.0. */
class OutdatedMemberTest {
    @TempDir Path root;

    @Test
    void theNodeSaysHowToUpgradeAndLeavesItsDataAlone() throws Exception {
        try (TestGroup group = TestGroup.started(root, 3)) {
            Endpoint oldAddress = group.peer("n3").getEndpoint();
            group.stop("n3");
            group.stop("n1");
            List<String> files = filesIn(group.data("n1"));

            OutdatedPeer old = new OutdatedPeer(oldAddress);
            try {
                assertThatThrownBy(() -> group.start("n1"))
                        .isInstanceOf(NodeStartException.class)
                        .hasMessage(
                                "node n1 cannot run beside n3, whose release is older than 0.5.0: upgrade all nodes to 0.5.0 first, or stop them all before you start this release");
            } finally {
                old.stop();
            }
            assertThat(filesIn(group.data("n1"))).isEqualTo(files);

            group.start("n1");
            assertThat(group.openSession()).isNotNull();
        }
    }

    private static List<String> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toFile)
                    .map(file -> file + " " + file.length() + " " + file.lastModified())
                    .sorted()
                    .toList();
        }
    }
}
