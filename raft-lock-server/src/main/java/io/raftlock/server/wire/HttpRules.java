package io.raftlock.server.wire;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applies the rules of RFC 9110 and 9112 that Netty's codec leaves to the server. Owned by the
 * event loop; must directly follow the codec in the pipeline.
 *
 * <p>A request that breaks a rule is passed on with a failed {@link DecoderResult}. Nothing is
 * passed on after the last request of a connection.
 */
public final class HttpRules extends ChannelDuplexHandler {
    private static final Pattern HOST = Pattern.compile("[\\w.~%!$&'()*+,;=:\\[\\]-]*");
    private static final Pattern ABSOLUTE_TARGET = Pattern.compile("(?is)https?://([^/?]+)/?(.*)");

    /** The reason for refusing a request. */
    public static final class Violation extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;

        private Violation(HttpResponseStatus status, String message) {
            super(message, null, false, false);
            this.status = status.code();
        }

        private Violation(String message) {
            this(HttpResponseStatus.BAD_REQUEST, message);
        }

        /**
         * Returns the violation for a failed request, whether Netty's codec or this handler
         * rejected the request.
         */
        public static Violation of(Throwable cause) {
            if (cause instanceof Violation violation) {
                return violation;
            }
            return new Violation(
                    cause instanceof TooLongFrameException
                            ? "the request is too long: expected HTTP/1.1 with at most 4 KiB of request line and 8 KiB of headers"
                            : "expected HTTP/1.1 with a well-formed request line, headers, and either one Content-Length or valid chunks");
        }

        public HttpResponseStatus status() {
            return HttpResponseStatus.valueOf(status);
        }

        public String reason() {
            return String.valueOf(getMessage());
        }
    }

    private final int maxBodyBytes;
    private boolean isLastRequest;
    private boolean isDiscarding;

    /**
     * Creates the handler for one connection.
     *
     * @param maxBodyBytes the largest declared body for which a client gets 100 Continue
     */
    public HttpRules(int maxBodyBytes) {
        this.maxBodyBytes = maxBodyBytes;
    }

    /**
     * Returns whether the connection must be closed after responding to the most recent request.
     */
    public boolean isLastRequest() {
        return isLastRequest;
    }

    /** Drops the requests that follow the current one. */
    public void acceptNoMore() {
        isLastRequest = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        isDiscarding |= isLastRequest && message instanceof HttpRequest;
        if (isDiscarding) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof HttpRequest request) {
            check(request);
        }
        if (message instanceof LastHttpContent end) {
            isLastRequest |= end.decoderResult().isFailure();
        }
        ctx.fireChannelRead(message);
    }

    private void check(HttpRequest request) {
        if (request.decoderResult().isSuccess()) {
            Violation violation = findViolation(request);
            if (violation != null) {
                request.setDecoderResult(DecoderResult.failure(violation));
            }
        }
        if (request.decoderResult().isFailure()) {
            request.headers().remove(HttpHeaderNames.EXPECT);
            isLastRequest = true;
            return;
        }
        toOriginForm(request);
        isLastRequest = isHttp10(request) || !HttpUtil.isKeepAlive(request);
        if (HttpUtil.is100ContinueExpected(request)
                && (request.method().equals(HttpMethod.HEAD)
                        || HttpUtil.getContentLength(request, 0L) > maxBodyBytes)) {
            // No 100 Continue will be sent, but the client may send the body anyway. The start of
            // the next request is therefore unknown, so this request must be the last.
            request.headers().remove(HttpHeaderNames.EXPECT);
            isLastRequest = true;
        }
    }

    private static boolean isHttp10(HttpRequest request) {
        return request.protocolVersion().compareTo(HttpVersion.HTTP_1_1) < 0;
    }

    private static @Nullable Violation findViolation(HttpRequest request) {
        HttpVersion version = request.protocolVersion();
        if (!version.protocolName().equals("HTTP") || version.majorVersion() != 1) {
            return new Violation("expected HTTP/1.1 or HTTP/1.0");
        }
        HttpHeaders headers = request.headers();
        List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && !isHttp10(request))) {
            return new Violation("found %s Host headers, expected one".formatted(hosts.size()));
        }
        if (!hosts.stream().allMatch(HOST.asMatchPredicate())) {
            return new Violation("the Host header must be a host and an optional port");
        }
        List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        if (!codings.isEmpty()
                && (isHttp10(request) || !String.join(",", codings).equalsIgnoreCase("chunked"))) {
            return new Violation(
                    "the only supported Transfer-Encoding is \"chunked\", with HTTP/1.1: use that"
                            + " or Content-Length");
        }
        if (!isHttp10(request)
                && !headers.getAll(HttpHeaderNames.EXPECT).stream()
                        .allMatch("100-continue"::equalsIgnoreCase)) {
            return new Violation(
                    HttpResponseStatus.EXPECTATION_FAILED,
                    "the only supported expectation is \"100-continue\": leave out the Expect"
                            + " header");
        }
        return null;
    }

    /**
     * Converts an absolute target such as http://host/path to origin form. Its host overrides the
     * Host header.
     */
    private static void toOriginForm(HttpRequest request) {
        Matcher target = ABSOLUTE_TARGET.matcher(request.uri());
        if (target.matches()) {
            request.headers().set(HttpHeaderNames.HOST, target.group(1));
            request.setUri("/" + target.group(2));
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            response.headers()
                    .set(HttpHeaderNames.DATE, DateFormatter.format(Date.from(Instant.now())));
        }
        ctx.write(message, promise);
    }
}
