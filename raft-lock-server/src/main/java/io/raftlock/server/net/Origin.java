package io.raftlock.server.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.raftlock.server.tls.PeerCertificate;

/**
 * The origin of a connection.
 *
 * @param certificateName the common name of the client certificate, or empty
 */
record Origin(String address, String certificateName) {
    /** Set on the in-process connections that a gateway opens on behalf of its callers. */
    static final AttributeKey<Origin> FORWARDED = AttributeKey.valueOf(Origin.class, "forwarded");

    static Origin of(Channel channel) {
        return channel.hasAttr(FORWARDED)
                ? channel.attr(FORWARDED).get()
                : new Origin(
                        String.valueOf(channel.remoteAddress()),
                        PeerCertificate.commonName(channel).orElse(""));
    }
}
