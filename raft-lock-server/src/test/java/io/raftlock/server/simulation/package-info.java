/**
 * The whole system under virtual time: real clients, used through their public API, and the real
 * front ends, tickers and state machines of several nodes. Clocks, threads, the network and Raft
 * are simulated. The schedule is the whole input, so every failure can be replayed.
 *
 * <p>{@code Simulation} runs a {@code Schedule}. Each {@code Program} has a client and callers.
 * {@code History} compares each entry with the {@code Model}, {@code Beliefs} what programs hold
 * with the log, {@code ConnectionChecks} what nodes answer, and {@code Lifetimes} when sessions
 * end.
 */
package io.raftlock.server.simulation;
