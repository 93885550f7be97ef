package io.raftlock.server.redis;

import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A plain Redis client. A reply is a Long, a List, or a String: "+OK" for a status, "-ERR ..." for
 * an error, "nil", or "$value".
 */
final class RespClient implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    static RespClient to(LocalCluster cluster, int node) throws IOException {
        return new RespClient(cluster.redisPort(node));
    }

    RespClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RespClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout((int) Patience.LONG.toMillis());
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    static byte[] encode(List<String> words) {
        StringBuilder text = new StringBuilder("*" + words.size() + "\r\n");
        words.forEach(word -> text.append("$" + word.length() + "\r\n" + word + "\r\n"));
        return text.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Runs a command whose words have no spaces. */
    Object run(String line) throws IOException {
        return call(line.split(" ", -1));
    }

    Object call(String... words) throws IOException {
        send(List.of(words));
        return read();
    }

    void send(List<String> words) throws IOException {
        out.write(encode(words));
    }

    void send(String line) throws IOException {
        send(List.of(line.split(" ", -1)));
        out.flush();
    }

    void sendRaw(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    Object read() throws IOException {
        out.flush();
        String line = line();
        String rest = line.substring(1);
        if (line.equals("_") || line.equals("$-1") || line.equals("*-1")) {
            return "nil";
        }
        return switch (line.charAt(0)) {
            case ':' -> Long.valueOf(rest);
            case '$' -> bulk(Integer.parseInt(rest));
            case '*' -> elements(Integer.parseInt(rest));
            case '%' -> elements(2 * Integer.parseInt(rest));
            default -> line;
        };
    }

    private String bulk(int length) throws IOException {
        return "$" + new String(in.readNBytes(length + 2), 0, length, StandardCharsets.ISO_8859_1);
    }

    private List<Object> elements(int count) throws IOException {
        List<Object> elements = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            elements.add(read());
        }
        return elements;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
