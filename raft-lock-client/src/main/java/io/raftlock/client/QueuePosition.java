package io.raftlock.client;

/**
 * The position of a waiting caller in the queue of a lock.
 *
 * @param position 1 for the head of the queue
 */
public record QueuePosition(int position) {}
