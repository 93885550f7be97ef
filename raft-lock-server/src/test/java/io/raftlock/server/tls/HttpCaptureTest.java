package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.server.WireTap;

import org.junit.jupiter.api.Test;

import java.io.IOException;

import javax.net.ssl.SSLContext;

/**
 * What can be read on the way to the HTTP ports. {@code TlsChangeOverTest} records the other two.
 */
class HttpCaptureTest {
    private static final String NAME = "orders-42";

    @Test
    void aLockNameIsOnTheWireWithoutTlsAlone() throws Exception {
        try (LocalNodes node = new LocalNodes(1, "optional");
                Bystander holder = new Bystander(node, NAME, 0)) {
            capture(node, Port.API, "GET /v1/locks");
            // No page has a name of a lock, but the answer repeats an unknown path.
            capture(node, Port.ADMIN, "GET /" + NAME);
            holder.requireUndisturbed();
        }
    }

    private static void capture(LocalNodes node, Port port, String request) throws Exception {
        int tapped = new LoopbackPorts().next();
        SSLContext tls = node.files().context(node.files().user("ops"));
        try (WireTap tap = new WireTap(tapped, RawCaller.HOST, node.port(0, port))) {
            ask(RawCaller.to(tapped).secured(tls, RawCaller.HOST), request);
            assertThat(tap.hasSeen(NAME)).as("with TLS on " + port).isFalse();

            ask(RawCaller.to(tapped), request);
            assertThat(tap.hasSeen(NAME)).as("without TLS on " + port).isTrue();
        }
    }

    private static void ask(RawCaller caller, String request) throws IOException {
        try (caller) {
            assertThat(caller.send(RawCaller.http(request, "")).readHttp()).contains(NAME);
        }
    }
}
