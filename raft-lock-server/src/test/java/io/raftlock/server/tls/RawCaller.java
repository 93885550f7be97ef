package io.raftlock.server.tls;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.Patience;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A connection to a node of the test, on which any bytes can be sent. */
record RawCaller(Socket socket) implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    static final Request HELLO =
            new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION);

    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    static RawCaller to(int port) throws IOException {
        return on(new Socket(HOST, port));
    }

    /** Bounds the reads of a connected socket. */
    static RawCaller on(Socket socket) throws IOException {
        socket.setSoTimeout(1_000 * Patience.SECONDS);
        socket.setTcpNoDelay(true);
        return new RawCaller(socket);
    }

    /** Goes on with the JDK's TLS, and expects a certificate for that host. */
    RawCaller secured(SSLContext context, String host) throws IOException {
        SSLSocket tls =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(socket, host, socket.getPort(), true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        return new RawCaller(tls);
    }

    static byte[] frame(Request request) {
        ByteBuf bytes = Unpooled.buffer();
        FramePipeline.writeFrame(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 1, request), bytes);
        return ByteBufUtil.getBytes(bytes);
    }

    static byte[] withLength(byte[] frame) {
        return ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
    }

    static byte[] http(String methodAndPath, String json) {
        return "%s HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(methodAndPath, HOST, json.length(), json)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the first record of a TLS handshake. */
    static byte[] clientHello() throws GeneralSecurityException, IOException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    RawCaller send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    byte[] readFrame() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }

    /** Returns the next answer of the client port, and skips pushes. */
    Response readAnswer() throws IOException {
        ResponseFrame frame;
        do {
            frame = MessageCodec.decodeResponse(Unpooled.wrappedBuffer(readFrame()));
        } while (frame.isPush());
        return frame.response();
    }

    Response ask(Request request) throws IOException {
        return send(frame(request)).readAnswer();
    }

    /** Returns the next HTTP response, with its head. */
    String readHttp() throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            head.append((char) in.readByte());
        }
        Matcher length = CONTENT_LENGTH.matcher(head);
        return head
                + new String(
                        in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0),
                        StandardCharsets.UTF_8);
    }

    /** Opens a session of the HTTP API for an hour, and returns its key. */
    String openApiSession() throws IOException {
        String answer = send(http("POST /v1/open-session", "{\"ttlMillis\":3600000}")).readHttp();
        return new ObjectMapper()
                .readTree(answer.substring(answer.indexOf('{')))
                .required("session")
                .asText();
    }

    /** Greets the node, and opens a session for a minute. */
    SessionId openSession(SessionSecret secret) throws IOException {
        ask(HELLO);
        Request open = new Request.OpenSession(secret, 60_000, new ClientMetadata("raw", HOST, 1));
        return NodeConnection.as(Response.SessionOpened.class, ask(open)).session();
    }

    /** Returns all that comes until the node closes the connection. */
    String readToEnd() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try {
            socket.getInputStream().transferTo(all);
        } catch (SocketException reset) {
            // The node has closed it before it had read everything.
        }
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    /** Resets the connection, so that thousands in a second leave no ports in TIME_WAIT. */
    @Override
    public void close() throws IOException {
        if (!socket.isClosed()) {
            socket.setSoLinger(true, 0);
        }
        socket.close();
    }
}
