package io.raftlock.protocol;

/**
 * A member's id and addresses, each address as {@code host:port}.
 *
 * @param raft the address for other members
 * @param client the address for clients
 */
public record MemberAddresses(String id, String raft, String client) {}
