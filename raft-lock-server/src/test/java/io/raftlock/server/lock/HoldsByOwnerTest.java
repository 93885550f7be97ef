package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

class HoldsByOwnerTest {
    private static final int OWNERS = 200;

    private final TreeSet<Claim> holds = new TreeSet<>(Claim.ORDER);
    private final HoldsByOwner byOwner = new HoldsByOwner(holds);

    @Test
    void answersAlikeWhileTheIndexComesAndGoes() {
        Random chance = new Random(1);
        List<Claim> held = new ArrayList<>();
        long number = 0;
        for (int size : new int[] {300, 100, 200, 30, 140, 0}) {
            while (held.size() != size) {
                if (held.size() < size) {
                    Claim hold = claim(++number, chance.nextInt(OWNERS));
                    held.add(hold);
                    holds.add(hold);
                    byOwner.added(hold);
                } else {
                    Claim hold = held.remove(chance.nextInt(held.size()));
                    holds.remove(hold);
                    byOwner.removed(hold);
                }
                for (long owner = 0; owner < OWNERS; owner++) {
                    long asking = owner;
                    assertThat(byOwner.hasAny(claim(0, asking)))
                            .isEqualTo(held.stream().anyMatch(it -> it.lock().owner() == asking));
                }
            }
        }
    }

    private static Claim claim(long number, long owner) {
        return new Claim(
                new SessionId(1), number, new LockRequest(new LockName("a"), owner, 0, ""));
    }
}
