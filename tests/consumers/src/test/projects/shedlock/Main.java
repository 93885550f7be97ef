import io.raftlock.client.*;
import io.raftlock.shedlock.*;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.*;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.*;
import org.springframework.scheduling.annotation.*;

{{docs/integrations/shedlock.md java}}

public class Main {
    public static class Job {
        @Autowired RaftLockClient client;

        @SchedulerLock(name = "nightly")
        public void run() {
            System.out.println("the job holds its lock: " + client.describe("billing/nightly").isPresent());
        }
    }

    public static void main(String[] args) {
        try (var context = new AnnotationConfigApplicationContext(Scheduling.class, Job.class)) {
            context.getBean(Job.class).run();
        }
    }
}
