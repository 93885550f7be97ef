package io.raftlock.chaos.client;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A connection that speaks RESP 2, one command at a time. Owned by one actor. */
final class RespConnection implements AutoCloseable {

    private final Socket socket;
    private final InputStream in;

    /** A reply of the server. */
    sealed interface Reply {
        /** A status or a bulk string. */
        record Text(String text) implements Reply {}

        record Int(long value) implements Reply {}

        record Nil() implements Reply {}

        record Array(List<Reply> elements) implements Reply {}

        record Failure(String message) implements Reply {
            boolean isTemporary() {
                return message.startsWith("TRYAGAIN");
            }
        }
    }

    RespConnection(Socket socket) throws IOException {
        this.socket = socket;
        in = new BufferedInputStream(socket.getInputStream());
    }

    /**
     * Sends a command, whose words must be ASCII, and waits for its reply.
     *
     * @throws IOException if the connection ends or times out first
     */
    Reply call(List<String> words) throws IOException {
        StringBuilder command = new StringBuilder("*" + words.size() + "\r\n");
        for (String word : words) {
            command.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        socket.getOutputStream().write(command.toString().getBytes(StandardCharsets.US_ASCII));
        return read();
    }

    private Reply read() throws IOException {
        String line = readLine();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+' -> new Reply.Text(rest);
            case '-' -> new Reply.Failure(rest);
            case ':' -> new Reply.Int(Long.parseLong(rest));
            // No value of the workload has a line break.
            case '$' -> rest.equals("-1") ? new Reply.Nil() : new Reply.Text(readLine());
            case '*' -> rest.equals("-1") ? new Reply.Nil() : readArray(Integer.parseInt(rest));
            default -> throw new IllegalStateException("not a reply of RESP 2: " + line);
        };
    }

    private Reply readArray(int length) throws IOException {
        List<Reply> elements = new ArrayList<>();
        while (elements.size() < length) {
            elements.add(read());
        }
        return new Reply.Array(elements);
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException broken) {
            // The socket is released all the same.
        }
    }
}
