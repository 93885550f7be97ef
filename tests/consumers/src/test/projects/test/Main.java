import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.raftlock.client.*;
import io.raftlock.test.*;
import java.io.PrintWriter;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.*;
import org.junit.platform.launcher.listeners.*;

public class Main {
    static final String LEFT_TO_OTHERS = "left to others";

    record Invoices(RaftLockClient client) {
        String send() {
            return client.lock("invoices").tryLock() ? "sent" : LEFT_TO_OTHERS;
        }
    }

    static
    {{docs/develop/testing.md java}}

    public static void main(String[] args) {
        var listener = new SummaryGeneratingListener();
        var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(InvoicesTest.class));
        LauncherFactory.create().execute(request.build(), listener);
        listener.getSummary().printFailuresTo(new PrintWriter(System.out, true));
        System.out.println("tests passed: " + listener.getSummary().getTestsSucceededCount());
    }
}
