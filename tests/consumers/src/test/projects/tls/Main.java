import io.raftlock.client.*;

import java.nio.file.*;
import java.time.*;

/** Takes a lock over TLS from a node whose certificate is for 127.0.0.1 and right.example. */
public class Main {
    public static void main(String[] args) {
        TlsOptions tls = TlsOptions.defaults().authority(Path.of(args[0]));
        String address = "secure-1.example:7401";
        attempt("its address", address, tls, Duration.ofMinutes(1));
        attempt("its name", address, tls.serverName("right.example"), Duration.ofMinutes(1));
        // A busy machine may need more time to get as far as the certificate.
        for (long seconds = 1; seconds <= 16; seconds *= 4) {
            if (attempt(
                    "another name",
                    address,
                    tls.serverName("wrong.example"),
                    Duration.ofSeconds(seconds))) {
                break;
            }
        }
    }

    /** Returns whether the certificate was judged. */
    static boolean attempt(String what, String address, TlsOptions tls, Duration timeout) {
        try (RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints(address)
                        .tls(tls)
                        .requestTimeout(timeout)
                        .build()) {
            client.lock("tls").tryAcquire(Duration.ZERO).orElseThrow().release();
            System.out.println(what + ": locked");
            return true;
        } catch (LockException refused) {
            System.out.println(what + ": " + refused.getMessage());
            return refused.getMessage().contains("has a certificate");
        }
    }
}
