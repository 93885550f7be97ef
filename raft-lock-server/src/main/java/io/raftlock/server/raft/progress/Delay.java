package io.raftlock.server.raft.progress;

/** How long work has been pending at one stage. */
record Delay(Stage stage, long millis) {
    /** The stages of a request. A stalled stage can delay those listed after it. */
    enum Stage {
        SYNC("its disk has not synced an entry"),
        APPLY("it has not applied a committed entry"),
        SERVE("one of its serving threads has been blocked"),
        APPEND("its Raft engine has not accepted a command"),
        COMMIT("a majority has not acknowledged an entry");

        private final String symptom;

        Stage(String symptom) {
            this.symptom = symptom;
        }
    }

    String describe() {
        return "%s for %s s".formatted(stage.symptom, millis / 1_000);
    }
}
