package io.raftlock.server.api;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prevents other websites from calling the API through the browser of a user who can reach it. */
final class BrowserGuard {
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[^]]+]|[^:]+)(?::[0-9]{1,5})?");

    private final Set<String> allowedHosts = new HashSet<>();

    BrowserGuard(NodeConfig config) {
        allowedHosts.add("localhost");
        allowedHosts.addAll(config.get(ConfigKeys.API_HOSTS));
        config.apiAddress().ifPresent(address -> allowedHosts.add(address.host()));
        for (NodeConfig.Member member : config.members()) {
            allowedHosts.add(member.client().host());
            allowedHosts.add(member.raft().host());
        }
    }

    /**
     * Refuses DNS rebinding, in which a site points its own name at this node. The check is
     * unnecessary with TLS, because the node has no certificate for the site's name.
     */
    void requireAllowedHost(HttpHeaders headers) {
        if (!headers.contains(HttpHeaderNames.HOST)) {
            // HTTP/1.0 allows omitting the header, but no browser does.
            return;
        }
        Matcher authority = AUTHORITY.matcher(headers.get(HttpHeaderNames.HOST, ""));
        if (!authority.matches()) {
            throw ApiError.malformed(
                    "the request needs a Host header with a host and an optional port");
        }
        String host = authority.group(1).toLowerCase(Locale.ROOT);
        if (!allowedHosts.contains(host)
                && !NetUtil.isValidIpV4Address(host)
                && !NetUtil.isValidIpV6Address(host)) {
            throw new ApiError(
                    ApiError.Code.UNKNOWN_HOST,
                    "this node does not accept the host name \"%s\": add it to api-hosts, or use an IP address or TLS"
                            .formatted(host));
        }
    }

    /**
     * Refuses cross-origin requests. Both HTTP and HTTPS origins are accepted, because a proxy may
     * terminate TLS.
     */
    static void requireSameOrigin(HttpHeaders headers) {
        String host = headers.get(HttpHeaderNames.HOST, "");
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        String site = headers.get("sec-fetch-site", "none");
        boolean isSameOrigin =
                origin == null
                        || origin.equalsIgnoreCase("http://" + host)
                        || origin.equalsIgnoreCase("https://" + host);
        if (!isSameOrigin || !(site.equals("none") || site.equals("same-origin"))) {
            throw new ApiError(
                    ApiError.Code.FOREIGN_ORIGIN,
                    "cross-origin requests are not allowed: call this API from a server");
        }
    }

    /**
     * Requires the JSON content type, which an HTML form cannot send. A browser sends JSON to
     * another site only after a CORS preflight request, which this API never approves.
     */
    static void requireJson(HttpHeaders headers) {
        String type = headers.get(HttpHeaderNames.CONTENT_TYPE, "").split(";", 2)[0].strip();
        if (!type.equalsIgnoreCase(Replies.JSON)) {
            throw new ApiError(
                    ApiError.Code.NOT_JSON,
                    "expected the header Content-Type: application/json, which curl sends with --json");
        }
    }
}
