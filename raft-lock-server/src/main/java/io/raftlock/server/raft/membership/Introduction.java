package io.raftlock.server.raft.membership;

/**
 * Identifies a node in the first request and response on each peer connection.
 *
 * @param group the configured name of the cluster, as opposed to its random id, which is {@link
 *     Enrollment#cluster}
 * @param isInvitation whether the receiver should save {@code enrollment} as its own, while keeping
 *     its own disk id
 */
record Introduction(String group, String nodeId, boolean isInvitation, Enrollment enrollment) {
    private static final String GROUP = "group=";
    private static final String NODE = "node=";
    private static final String INVITES = "invites";

    String text() {
        return GROUP
                + group
                + "\n"
                + NODE
                + nodeId
                + "\n"
                + (isInvitation ? INVITES : "")
                + "\n"
                + enrollment.text();
    }

    /**
     * Parses the output of {@link #text}.
     *
     * @throws IllegalArgumentException if the text is damaged; the message says how
     */
    static Introduction parse(String text) {
        String[] parts = text.split("\n", 4);
        if (parts.length < 4 || !parts[0].startsWith(GROUP) || !parts[1].startsWith(NODE)) {
            throw new IllegalArgumentException("it does not name its sender");
        }
        return new Introduction(
                parts[0].substring(GROUP.length()),
                parts[1].substring(NODE.length()),
                parts[2].equals(INVITES),
                Enrollment.parse(parts[3]));
    }
}
