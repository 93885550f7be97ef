import io.raftlock.client.*;
import io.raftlock.spring.integration.*;
import org.springframework.context.annotation.*;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

@Configuration
public class Main {
    @Bean
    RaftLockClient client() {
        return RaftLockClient.builder().endpoints("lock-1.example:7401").build();
    }

    {{docs/integrations/spring-integration.md java}}

    public static void main(String[] args) throws InterruptedException {
        try (var context = new AnnotationConfigApplicationContext(Main.class)) {
            while (!context.getBean(LockRegistryLeaderInitiator.class).getContext().isLeader()) {
                Thread.sleep(20);
            }
            System.out.println("elected");
        }
    }
}
