package io.raftlock.cli;

/** The wording of socket errors, which differs between builds of the JDK. */
final class SocketErrors {
    private SocketErrors() {}

    /** Returns the text without the detail that Debian's JDK adds to a refused connection. */
    static String normalize(String text) {
        return text.replace("Connection refused (connect failed)", "Connection refused");
    }
}
