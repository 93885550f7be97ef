package io.raftlock.server.api;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.raftlock.server.tls.PeerCertificate;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Checks each request, and hands it to its endpoint. Owned by the API's thread. */
final class Routes {
    private static final int MAX_PARAMETERS = 16;

    private final Map<String, Endpoint> endpoints = new HashMap<>();
    private final StaticFiles files = new StaticFiles();
    private final BrowserGuard guard;

    Routes(List<Endpoint> endpointList, BrowserGuard guard) {
        this.guard = guard;
        endpointList.forEach(endpoint -> endpoints.put(endpoint.path(), endpoint));
    }

    /**
     * Serves a request. The future never fails, and the request is not used after this method
     * returns.
     */
    CompletableFuture<FullHttpResponse> answer(
            Channel channel, FullHttpRequest request, CompletableFuture<Boolean> disconnected) {
        // The web console sends X-Requested-With and gets a Bearer challenge, because a Basic
        // challenge would make the browser open its own dialog over the console's login form.
        String scheme =
                request.headers().contains(HttpHeaderNames.X_REQUESTED_WITH) ? "Bearer" : "Basic";
        return CompletableFuture.completedFuture(request)
                .thenCompose(sameRequest -> route(channel, sameRequest, disconnected))
                .exceptionally(failure -> refusal(ApiError.of(failure), scheme));
    }

    private static FullHttpResponse refusal(ApiError error, String scheme) {
        FullHttpResponse response = Replies.error(error);
        if (error.is(ApiError.Code.UNAUTHENTICATED)) {
            response.headers()
                    .set(HttpHeaderNames.WWW_AUTHENTICATE, scheme + " realm=\"raft-lock\"");
        }
        return response;
    }

    private CompletableFuture<FullHttpResponse> route(
            Channel channel, FullHttpRequest request, CompletableFuture<Boolean> disconnected) {
        QueryStringDecoder target =
                new QueryStringDecoder(
                        request.uri(), StandardCharsets.ISO_8859_1, true, MAX_PARAMETERS, true);
        HttpMethod method =
                request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        Endpoint endpoint = endpoints.get(target.rawPath());
        if (endpoint != null && endpoint.path().equals(NodeEndpoints.HEALTH)) {
            return method.equals(HttpMethod.GET)
                    ? probe(endpoint, channel, disconnected)
                    : CompletableFuture.completedFuture(wrongMethod(method, HttpMethod.GET));
        }
        if (channel.pipeline().get(SslHandler.class) == null) {
            guard.requireAllowedHost(request.headers());
        }
        if (endpoint == null) {
            FullHttpResponse file =
                    files.find(target.rawPath()).orElseThrow(() -> notFound(target.rawPath()));
            return CompletableFuture.completedFuture(
                    method.equals(HttpMethod.GET) ? file : wrongMethod(method, HttpMethod.GET));
        }
        BrowserGuard.requireSameOrigin(request.headers());
        if (!method.equals(endpoint.method())) {
            return CompletableFuture.completedFuture(wrongMethod(method, endpoint.method()));
        }
        HttpCaller caller = caller(channel, request.headers().get(HttpHeaderNames.AUTHORIZATION));
        return serve(endpoint, new Call(caller, fields(endpoint, request, target), disconnected));
    }

    /**
     * Serves a health probe. Ignores host, origin, credentials and query, because load balancers
     * send arbitrary values for them.
     */
    private static CompletableFuture<FullHttpResponse> probe(
            Endpoint endpoint, Channel channel, CompletableFuture<Boolean> disconnected) {
        return serve(endpoint, new Call(caller(channel, null), Fields.none(), disconnected));
    }

    private static CompletableFuture<FullHttpResponse> serve(Endpoint endpoint, Call call) {
        return endpoint.handler()
                .serve(call)
                .thenApply(body -> Replies.json(HttpResponseStatus.OK, body));
    }

    private static HttpCaller caller(Channel channel, @Nullable String authorization) {
        return HttpCaller.of(
                ((InetSocketAddress) channel.remoteAddress()).getAddress().getHostAddress(),
                PeerCertificate.commonName(channel).orElse(""),
                authorization);
    }

    private static Fields fields(
            Endpoint endpoint, FullHttpRequest request, QueryStringDecoder target) {
        if (endpoint.method().equals(HttpMethod.GET)) {
            return Fields.ofQuery(target, endpoint.fields());
        }
        BrowserGuard.requireJson(request.headers());
        if (!target.rawQuery().isEmpty()) {
            throw ApiError.malformed(
                    "found a query string, expected all fields of a POST in its body");
        }
        return Fields.ofBody(ByteBufUtil.getBytes(request.content()), endpoint.fields());
    }

    private static ApiError notFound(String path) {
        return new ApiError(
                ApiError.Code.NOT_FOUND,
                "there is nothing at %s: see /v1/openapi.yaml".formatted(path));
    }

    private static FullHttpResponse wrongMethod(HttpMethod found, HttpMethod expected) {
        FullHttpResponse response =
                Replies.error(
                        new ApiError(
                                ApiError.Code.WRONG_METHOD,
                                "found %s, expected %s".formatted(found, expected)));
        response.headers()
                .set(
                        HttpHeaderNames.ALLOW,
                        expected.equals(HttpMethod.GET) ? "GET, HEAD" : expected.name());
        return response;
    }
}
