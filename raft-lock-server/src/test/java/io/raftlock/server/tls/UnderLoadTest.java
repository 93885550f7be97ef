package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.LockRefusedException;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.Patience;
import io.raftlock.tls.Identity;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/**
 * Certificates and rights change on three nodes while 16 callers work. {@code -Dload.rounds}
 * repeats it.
 */
class UnderLoadTest {
    private static final int NODES = 3;
    private static final int ROUNDS = Integer.getInteger("load.rounds", 1);
    private static final int HANDSHAKES = Integer.getInteger("load.handshakes", 200);

    @Test
    void aRenewedCertificateAndAWithdrawnRightCostOthersNoSession() throws Exception {
        try (LocalNodes nodes = new LocalNodes(NODES, "required")) {
            for (String user : List.of("ops", "billing", "stock")) {
                nodes.addUser(user);
            }
            try (Bystander billing = new Bystander(nodes, "billing", 8);
                    Bystander stock = new Bystander(nodes, "stock", 8)) {
                for (int round = 1; round <= ROUNDS; round++) {
                    long renewedMillis = renewCertificate(nodes);
                    long refusedMillis = withdrawUser(nodes, "guest-" + round);
                    long cycles = billing.requireUndisturbed() + stock.requireUndisturbed();
                    System.out.printf(
                            "round %d: new certificate on all ports after %d ms, right void after %d ms, %,d cycles of others, %s%n",
                            round, renewedMillis, refusedMillis, cycles, nodes.leadership());
                }
            }
        }
    }

    private static long renewCertificate(LocalNodes nodes) throws Exception {
        Identity renewed = nodes.files().node(TrialFiles.TOMORROW);
        long start = System.nanoTime();
        nodes.files().write("node", renewed);
        for (int node = 0; node < NODES; node++) {
            for (Port port : Port.values()) {
                int asked = node;
                Await.until(
                        port + " shows the new certificate",
                        Patience.LONG,
                        () -> shows(nodes, asked, port, renewed));
            }
        }
        return millisSince(start);
    }

    private static boolean shows(LocalNodes nodes, int node, Port port, Identity identity) {
        Identity shown = port == Port.RAFT ? identity : nodes.files().user("ops");
        try (RawCaller caller =
                nodes.call(node, port).secured(nodes.files().context(shown), RawCaller.HOST)) {
            return ((SSLSocket) caller.socket())
                    .getSession()
                    .getPeerCertificates()[0]
                    .equals(identity.chain().get(0));
        } catch (SSLPeerUnverifiedException tooSlow) {
            // The raft port allows a handshake three seconds.
            return false;
        } catch (Exception failed) {
            throw new AssertionError("no connection while the files change", failed);
        }
    }

    private static long withdrawUser(LocalNodes nodes, String name) throws Exception {
        nodes.addUser(name);
        try (Bystander guest = new Bystander(nodes, name, 2)) {
            guest.requireUndisturbed();
            long start = System.nanoTime();
            nodes.change(new UserChange.Revoke(name, new Right(Right.Action.ACQUIRE, name + "/")));
            assertThatThrownBy(guest::requireUndisturbed)
                    .as("the very next acquire")
                    .isInstanceOf(LockRefusedException.class);
            assertThat(guest.awaitRefusal()).hasMessageContaining("may not acquire");
            long millis = millisSince(start);

            nodes.change(new UserChange.Remove(name));
            assertThat(guest.held().lost()).succeedsWithin(Patience.LONG);
            return millis;
        }
    }

    @Test
    void keepAlivesOvertakeAStormOfHandshakes() throws Exception {
        List<RawCaller> storm = new ArrayList<>();
        try (LocalNodes node = new LocalNodes(1, "required");
                RawCaller holder = node.call(Port.CLIENT, node.files().user("holder"))) {
            Request keepAlive =
                    new Request.KeepAlive(holder.openSession(new SessionSecret(1, 2)), List.of());
            holder.ask(keepAlive);
            byte[] hello = RawCaller.clientHello();
            while (storm.size() < HANDSHAKES) {
                storm.add(node.call(Port.CLIENT));
            }
            long start = System.nanoTime();
            for (RawCaller caller : storm) {
                caller.send(hello);
            }

            LongSummaryStatistics millis = new LongSummaryStatistics();
            List<RawCaller> waiting = new ArrayList<>(storm);
            while (!waiting.isEmpty() && millisSince(start) < 10_000) {
                long sent = System.nanoTime();
                assertThat(holder.ask(keepAlive)).isInstanceOf(Response.KeptAlive.class);
                millis.accept(millisSince(sent));
                waiting.removeIf(UnderLoadTest::isAnswered);
            }

            System.out.printf(
                    "%d handshakes answered in %d ms; %d keep-alives meanwhile took %.1f ms on average, %d ms at most%n",
                    HANDSHAKES - waiting.size(),
                    millisSince(start),
                    millis.getCount(),
                    millis.getAverage(),
                    millis.getMax());
            // Handshakes on the event loop would be over before the second answer.
            assertThat(millis.getCount()).isGreaterThan(2);
        } finally {
            for (RawCaller caller : storm) {
                caller.close();
            }
        }
    }

    private static boolean isAnswered(RawCaller caller) {
        try {
            return caller.socket().getInputStream().available() > 0;
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
