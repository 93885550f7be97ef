package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;

import io.raftlock.harness.host.Folders;
import io.raftlock.server.Effort;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.storage.OfflineDirectory;
import io.raftlock.server.raft.storage.SavedState;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Deletes, empties or shortens each file of a stopped node, at each {@link LifeStage}. The node
 * must start with all that it had, or refuse. Prints a row for each case. Tiers below {@code
 * --release} run a sample.
 */
class EveryFileTest {
    private static final int MISSING = -1;
    private static final int BLOCK = 32 * 1024;
    private static final int HEADER = 7;

    /** Runs every tenth case at an effort of 10%. */
    private static final int STRIDE = Math.max(1, 100 / Effort.scale(100));

    @TempDir Path root;

    /** A file, relative to the data directory, and the length that it is cut to. */
    private record Damage(Path file, String name, long length) {
        void applyIn(Path data) throws IOException {
            if (length == MISSING) {
                Folders.delete(data.resolve(file));
                return;
            }
            try (RandomAccessFile open = new RandomAccessFile(data.resolve(file).toFile(), "rw")) {
                open.setLength(length);
            }
        }

        /** These fail on a node that has no floor, so no sample leaves them out. */
        boolean isAlwaysTried() {
            return length == MISSING && file.toString().matches(".*(\\.log|vote|membership)");
        }
    }

    @ParameterizedTest
    @EnumSource(LifeStage.class)
    void noSingleDamagedFileMakesANodeForget(LifeStage stage) throws Exception {
        try (TestGroup group = new TestGroup(root, 3)) {
            String id = stage.reach(group);
            Path data = group.data(id);
            Path original = Files.move(data, root.resolve("original"));
            StoredFiles.copyTree(original, data);
            String whole = startAndDescribe(group, id);

            List<String> wrong = new ArrayList<>();
            List<Damage> damages = damagesOf(original);
            for (int at = 0; at < damages.size(); at++) {
                Damage damage = damages.get(at);
                if ((at + stage.name().length()) % STRIDE == 0 || damage.isAlwaysTried()) {
                    Folders.delete(data);
                    StoredFiles.copyTree(original, data);
                    damage.applyIn(data);
                    String verdict = verdict(group, id, whole);
                    String row =
                            "| %s | %s | %s | %s |"
                                    .formatted(stage, damage.file(), damage.name(), verdict);
                    System.out.println(row);
                    if (!List.of("starts whole", "refuses").contains(verdict)) {
                        wrong.add(row);
                    }
                }
            }
            assertThat(damages).hasSizeGreaterThan(20);
            assertThat(wrong).isEmpty();
            // The refusals were due to the damage, and have left nothing behind.
            Folders.delete(data);
            StoredFiles.copyTree(original, data);
            assertThat(startAndDescribe(group, id)).isEqualTo(whole);
        }
    }

    private static String verdict(TestGroup group, String id, String whole) throws Exception {
        try {
            String found = startAndDescribe(group, id);
            return found.equals(whole)
                    ? "starts whole"
                    : "FORGETS: %s, not %s".formatted(found, whole);
        } catch (NodeStartException refusal) {
            if (!refusal.getMessage().contains("Rebuild a node")) {
                return "NO REMEDY: " + refusal.getMessage();
            }
        }
        try {
            // A service manager tries again.
            return "STARTS THE SECOND TIME: " + startAndDescribe(group, id);
        } catch (NodeStartException refusal) {
            try (OfflineDirectory directory =
                    OfflineDirectory.open(group.data(id), group.cluster, id)) {
                assertThat(directory.read().lastIndex()).isNotNegative();
                return "refuses";
            } catch (NodeStartException failure) {
                return "NOT RECOVERABLE: " + failure.getMessage();
            }
        }
    }

    /** Starts the node alone, so that it learns nothing, and returns all that it remembers. */
    private static String startAndDescribe(TestGroup group, String id) throws Exception {
        RaftGroup node = group.startAsItIs(id, group.node(id, Engine.snapshots()));
        String running =
                "voters %s, entry %d, cluster %s"
                        .formatted(
                                node.memberAddresses(),
                                NodeManager.getInstance()
                                        .getNodesByGroupId(group.cluster)
                                        .get(0)
                                        .getLastLogIndex(),
                                node.view().clusterId());
        group.halt(id);
        byte[] vote = Files.readAllBytes(group.data(id).resolve("meta/vote"));
        try (OfflineDirectory directory =
                OfflineDirectory.open(group.data(id), group.cluster, id)) {
            SavedState saved = directory.read();
            return "%s, term %d, state %s, vote %s"
                    .formatted(
                            running,
                            saved.lastTerm(),
                            StateDigest.of(saved.state()),
                            // The term and the candidate, without the number of saves.
                            HexFormat.of().formatHex(Arrays.copyOfRange(vote, 12, 48)));
        }
    }

    private static List<Damage> damagesOf(Path data) throws IOException {
        List<Damage> damages = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.skip(1).sorted().toList()) {
                Path file = data.relativize(path);
                damages.add(new Damage(file, "missing", MISSING));
                long length = Files.isDirectory(path) ? 0 : StoredFiles.lengthOfContent(path);
                if (length > 0) {
                    damages.add(new Damage(file, "emptied", 0));
                    damages.add(new Damage(file, "halved", length / 2));
                    damages.add(new Damage(file, "one byte short", length - 1));
                }
                if (file.toString().matches(".*(\\.log|MANIFEST-.*)")) {
                    List<Integer> starts = recordStarts(Files.readAllBytes(path));
                    for (int lost = 1; lost < Math.min(starts.size(), 8); lost++) {
                        damages.add(
                                new Damage(
                                        file,
                                        "%d records short".formatted(lost),
                                        starts.get(starts.size() - lost)));
                    }
                }
            }
        }
        return damages;
    }

    /** Write-ahead files and the manifest have the same framing. */
    private static List<Integer> recordStarts(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
        List<Integer> starts = new ArrayList<>();
        int offset = 0;
        while (offset + HEADER <= file.length && file[offset + HEADER - 1] != 0) {
            // A whole record, or the first fragment of one.
            if (file[offset + HEADER - 1] <= 2) {
                starts.add(offset);
            }
            offset += HEADER + Short.toUnsignedInt(bytes.getShort(offset + Integer.BYTES));
            int leftInBlock = BLOCK - offset % BLOCK;
            offset += leftInBlock < HEADER ? leftInBlock : 0;
        }
        return starts;
    }
}
