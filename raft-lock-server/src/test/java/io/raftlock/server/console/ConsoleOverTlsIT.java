package io.raftlock.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.Patience;
import io.raftlock.server.tls.LocalNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.nio.file.Path;

/** The console as it is run in production: with TLS on all ports, and with users. */
class ConsoleOverTlsIT {
    @Test
    void aUserWithASecretReleasesALockAtAFollower(@TempDir Path folder) throws Exception {
        try (Browser browser = new Browser(folder);
                LocalNodes nodes = new LocalNodes(3, "required")) {
            nodes.addUser("ops");
            nodes.change(new UserChange.Add("support", Login.hash("of support")));
            nodes.change(new UserChange.Grant("support", new Right(Right.Action.FREE, "ops/")));
            try (RaftLockClient client = nodes.client("ops").build()) {
                LockGrant hung = client.lock("ops/export").acquire();

                browser.acceptAnyCertificate();
                browser.open(nodes.apiUrlOfAFollower());
                browser.await("footer", "node n");
                browser.signIn("support", "of support");
                browser.await("#account", "Sign out");
                browser.go("lock?name=ops/export", String.valueOf(hung.token().value()));
                browser.click("td button");
                browser.type("it hangs", Keys.ENTER);

                assertThat(hung.releaseRequested())
                        .succeedsWithin(Patience.LONG)
                        .asString()
                        .contains("it hangs");
                assertThat(browser.problems()).isEmpty();
            }
        }
    }
}
