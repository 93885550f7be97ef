package io.raftlock.server.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Observes every entry that this node applies, for an audit of who held which lock when, or for
 * tests that compare what clients saw with the log. Unlike the built-in lock history, an observer
 * sees every hold and drops no events.
 *
 * <p>Observers are found on the class path by {@link ServiceLoader}; the server ships with none.
 */
@FunctionalInterface
public interface EntryObserver {
    /**
     * Called when an entry has been applied, before any client learns of its effects. All clients
     * wait meanwhile, as this runs on the apply thread. If this method throws, the node stops,
     * since an audit must have no gaps.
     *
     * <p>After a restart, the entries since the last snapshot are reported again. Entries that this
     * node received as part of a snapshot from the leader are never reported.
     *
     * @param index the entry's log index
     * @param term the term in which the entry was appended
     * @param entry the encoded entry, read-only and valid only during this call
     */
    void applied(long index, long term, ByteBuffer entry);

    /**
     * Called before an entry is decoded and applied. {@link #afterEntry} follows on the same
     * thread, so an observer can measure what the entry costs.
     */
    default void beforeEntry(long index) {}

    /**
     * Called when an entry has been applied and its responses and notifications have been queued.
     */
    default void afterEntry(long index) {}

    /**
     * Returns a new instance of each observer on the class path.
     *
     * @throws NodeStartException if an observer cannot be created
     */
    static List<EntryObserver> onClassPath() throws NodeStartException {
        try {
            return ServiceLoader.load(EntryObserver.class).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();
        } catch (ServiceConfigurationError error) {
            Throwable cause = error.getCause() == null ? error : error.getCause();
            throw new NodeStartException(
                    "an entry observer cannot be created: correct it, or remove it from the class"
                            + " path (%s: %s)".formatted(error.getMessage(), cause),
                    error);
        }
    }
}
