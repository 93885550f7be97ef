package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.tls.Identity;
import io.raftlock.tls.Reloaded;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;

import javax.net.ssl.SSLContext;

/** A caller that reuses its TLS context offers to resume a session, and has to be checked anew. */
class ResumptionTest {
    private static void ask(LocalNodes nodes, Port port, SSLContext context) throws IOException {
        try (RawCaller caller = nodes.call(port).secured(context, RawCaller.HOST)) {
            caller.send(port.request());
            if (port.isHttp()) {
                caller.readHttp();
            } else {
                caller.readFrame();
            }
        }
    }

    @Test
    void anExpiredCertificateOpensNoNewConnectionButKeepsItsOpenOne() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required")) {
            // On a slow machine the certificates may expire too early: then they get longer.
            int seconds = 2;
            while (!isRefusedAfter(nodes, Instant.now().plusSeconds(seconds))) {
                seconds *= 2;
                assertThat(seconds).isLessThan(Patience.SECONDS);
            }
        }
    }

    /** Returns false if the certificates expire before they have been used on each port. */
    private static boolean isRefusedAfter(LocalNodes nodes, Instant expiry) throws Exception {
        TrialFiles files = nodes.files();
        SSLContext client =
                files.context(files.authority().client("alice", TrialFiles.YESTERDAY, expiry));
        SSLContext node = files.context(files.node(expiry));
        try (RawCaller open = nodes.call(Port.CLIENT).secured(client, RawCaller.HOST)) {
            try {
                open.ask(RawCaller.HELLO);
                ask(nodes, Port.CLIENT, client);
                ask(nodes, Port.API, client);
                ask(nodes, Port.RAFT, node);
            } catch (IOException refused) {
                return false;
            }
            Await.until("the expiry", Patience.LONG, () -> Instant.now().isAfter(expiry));

            assertThatThrownBy(() -> ask(nodes, Port.CLIENT, client))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> ask(nodes, Port.API, client)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> ask(nodes, Port.RAFT, node)).isInstanceOf(IOException.class);
            assertThat(open.ask(new Request.Status())).isInstanceOf(Response.NodeStatus.class);
            return true;
        }
    }

    @Test
    void aCertificateOfAWithdrawnAuthorityOpensNoNewConnection() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required");
                LogLines log = new LogLines(Reloaded.class)) {
            TrialFiles files = nodes.files();
            TrialAuthority other = TrialAuthority.create(TrialFiles.YESTERDAY, TrialFiles.TOMORROW);
            Identity alice = other.client("alice", TrialFiles.YESTERDAY, TrialFiles.TOMORROW);
            SSLContext client = files.context(alice);
            String own = Files.readString(files.certificate("ca"));

            files.replace(
                    files.certificate("ca"), own + TrialAuthority.certificatePem(other.own()));
            Await.until("a reload", Patience.LONG, () -> log.lines().size() == 1);
            ask(nodes, Port.CLIENT, client);
            ask(nodes, Port.API, client);
            files.replace(files.certificate("ca"), own);
            Await.until("another reload", Patience.LONG, () -> log.lines().size() == 2);

            for (Port port : List.of(Port.CLIENT, Port.API)) {
                assertThatThrownBy(() -> ask(nodes, port, client)).isInstanceOf(IOException.class);
            }
        }
    }
}
