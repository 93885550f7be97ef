package io.raftlock.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.LeastRightsCluster;

import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Applications whose user may only acquire the provider's prefix, from startup to shutdown. */
class LeastRightsIT {

    @Configuration
    @EnableSchedulerLock(defaultLockAtMostFor = "PT1H")
    static class Application {
        @Bean
        LockProvider lockProvider(RaftLockClient client) {
            return new RaftLockProvider(client, "billing/");
        }

        @Bean
        Jobs jobs() {
            return new Jobs();
        }
    }

    static class Jobs {
        @SchedulerLock(name = "nightly", lockAtLeastFor = "PT1H")
        public void nightly(Runnable work) {
            work.run();
        }

        @SchedulerLock(name = "extending")
        public void extending(Runnable work) {
            LockExtender.extendActiveLock(Duration.ofHours(2), Duration.ZERO);
            work.run();
        }
    }

    @Test
    void nothingIsDenied(@TempDir Path folder) {
        try (LeastRightsCluster cluster = new LeastRightsCluster(folder, "billing/")) {
            cluster.start();
            List<String> runs = new ArrayList<>();
            for (String instance : List.of("first", "second")) {
                try (AnnotationConfigApplicationContext application = start(cluster)) {
                    Jobs jobs = application.getBean(Jobs.class);
                    jobs.nightly(() -> runs.add(instance + " nightly"));
                    jobs.extending(() -> runs.add(instance + " extending"));
                }
            }
            assertThat(runs)
                    .containsExactly("first nightly", "first extending", "second extending");
            assertThat(cluster.isHeld("billing/nightly")).isTrue();
            assertThat(cluster.isHeld("billing/extending")).isFalse();
            assertThat(cluster.denials()).isEmpty();
        }
    }

    private static AnnotationConfigApplicationContext start(LeastRightsCluster cluster) {
        AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();
        application.registerBean(RaftLockClient.class, cluster::newClient);
        application.register(Application.class);
        application.refresh();
        return application;
    }
}
