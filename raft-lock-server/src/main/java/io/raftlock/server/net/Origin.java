package io.raftlock.server.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.raftlock.server.tls.PeerCertificate;

/**
 * Where a connection comes from.
 *
 * @param certificateName common name in the certificate that was shown, or empty
 */
record Origin(String address, String certificateName) {
    /** Set on the connections that another port of this node makes for its callers. */
    static final AttributeKey<Origin> FORWARDED = AttributeKey.valueOf(Origin.class, "forwarded");

    static Origin of(Channel channel) {
        return channel.hasAttr(FORWARDED)
                ? channel.attr(FORWARDED).get()
                : new Origin(
                        String.valueOf(channel.remoteAddress()),
                        PeerCertificate.commonName(channel).orElse(""));
    }
}
