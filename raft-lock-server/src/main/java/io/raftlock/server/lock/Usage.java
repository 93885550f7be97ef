package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.Arrays;
import java.util.stream.Stream;

/** The quota usage of one client or lock name prefix. */
final class Usage {
    private static final int RESOURCE_CODE_COUNT =
            Stream.of(Quota.Resource.values()).mapToInt(Quota.Resource::code).max().orElse(0) + 1;

    private static final int[] ZERO = new int[RESOURCE_CODE_COUNT];

    private final String name;
    private final int[] byCode = new int[RESOURCE_CODE_COUNT];

    Usage(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    void add(Quota.Resource resource, int delta) {
        byCode[resource.code()] += delta;
    }

    /**
     * Returns how much of the resource is in use. The result is 0 for resources that the leader
     * counts outside the state machine, such as connections.
     */
    int of(Quota.Resource resource) {
        return byCode[resource.code()];
    }

    boolean isZero() {
        return Arrays.equals(byCode, ZERO);
    }
}
