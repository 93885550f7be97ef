package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class DirectMemoryTest {

    @Test
    void aNodeThatRunsOutOfDirectMemoryExits(@TempDir Path folder) throws IOException {
        String client = TestPorts.unusedAddress();
        Files.writeString(
                folder.resolve("node.yaml"),
                "{node-id: n1, bootstrap: true, data-dir: data, members: [{id: n1, raft: '%s', client: '%s'}]}"
                        .formatted(TestPorts.unusedAddress(), client));
        // One chunk of the buffer pool is larger than the limit, so the first client exhausts it.
        String script =
                """
                pool='-Dio.netty.allocator.maxOrder=11 -Dio.netty.allocator.numDirectArenas=1'
                RAFT_LOCK_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:MaxDirectMemorySize=8m $pool" \\
                    timeout 50 raft-lock server --config node.yaml >log 2>&1 &
                node=$!
                raft-lock status --wait 50s >/dev/null 2>&1 &
                wait $node; echo "exit $?"
                kill $! 2>/dev/null; cat log
                """;

        assertThat(Installation.in(folder, client).run(script))
                .contains("exit 3", "raise -XX:MaxDirectMemorySize");
    }
}
