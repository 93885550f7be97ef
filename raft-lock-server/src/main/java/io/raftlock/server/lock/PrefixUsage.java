package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/** Counts locks, waiters, latches and semaphores under the prefixes that have quotas. */
final class PrefixUsage {
    private final LinkedHashMap<String, Usage> byPrefix = new LinkedHashMap<>();

    /** The distinct prefix lengths. A name needs one lookup per length, not one per prefix. */
    private int[] lengths = {};

    /** Starts counting under a prefix. Scans all locks once. */
    void track(String prefix, Collection<Lock> locks, StoredIndex stored) {
        if (byPrefix.containsKey(prefix)) {
            return;
        }
        Usage usage = new Usage(prefix);
        for (Lock lock : locks) {
            if (lock.name().value().startsWith(prefix)) {
                usage.add(Quota.Resource.LOCKS, 1);
                usage.add(Quota.Resource.WAITERS, lock.waiterCount());
            }
        }
        stored.countUnder(usage);
        byPrefix.put(prefix, usage);
        updateLengths();
    }

    void untrack(String prefix) {
        byPrefix.remove(prefix);
        updateLengths();
    }

    private void updateLengths() {
        lengths = byPrefix.keySet().stream().mapToInt(String::length).distinct().sorted().toArray();
    }

    @Nullable Usage find(String prefix) {
        return byPrefix.get(prefix);
    }

    void add(LockName name, Quota.Resource resource, int delta) {
        if (lengths.length > 0) {
            of(name).forEach(usage -> usage.add(resource, delta));
        }
    }

    /** Returns the usage of each tracked prefix of the name, the shortest prefix first. */
    List<Usage> of(LockName name) {

        List<Usage> usages = new ArrayList<>();
        String text = name.value();
        for (int length : lengths) {
            Usage usage = length > text.length() ? null : byPrefix.get(text.substring(0, length));
            if (usage != null) {
                usages.add(usage);
            }
        }
        return usages;
    }
}
