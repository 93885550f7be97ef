package io.raftlock.server.lock;

/**
 * The parts of the state's estimated heap usage.
 *
 * @param lockBytes locks with their holds and waiters, including Redis keys and reservations
 * @param storedBytes latches and resized semaphores
 * @param sessionBytes sessions and their clients
 * @param answerBytes the answers that sessions keep for retries
 */
public record MemoryUse(long lockBytes, long storedBytes, long sessionBytes, long answerBytes) {}
