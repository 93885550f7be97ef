package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.RaftLockClient;

import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** Beans that are proxies already when the starter's advice is added. */
class NestedProxiesTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(
                                    AopAutoConfiguration.class, RaftLockAutoConfiguration.class))
                    .withUserConfiguration(Application.class)
                    .withPropertyValues(TestNode.property(), "raft-lock.locked.max-wait=10s");

    static class Service {
        @Locked(name = "nested/permits", permits = "3")
        int withPermit(IntSupplier work) {
            return work.getAsInt();
        }

        @Locked("nested/future")
        CompletableFuture<Boolean> later() {
            return CompletableFuture.completedFuture(LockedToken.current() != null);
        }

        @Async
        @Locked(name = "nested/job", skipIfTaken = true, minHold = "1m")
        void job(CompletableFuture<Boolean> hadLock) {
            hadLock.complete(LockedToken.current() != null);
        }
    }

    interface Repository {
        @Locked("nested/#{#id}")
        boolean save(long id);
    }

    @EnableAsync
    static class Application {
        @Bean
        Service service() {
            return new Service();
        }

        @Bean
        Object proxiedTwice(Service service) {
            return service;
        }

        @Bean
        Repository repository() {
            return ProxyFactory.getProxy(
                    Repository.class, (MethodInterceptor) call -> LockedToken.current() != null);
        }
    }

    @Test
    void aCallThroughTwoProxiesHoldsItsLockOnce() {
        runner.run(
                context -> {
                    RaftLockClient client = context.getBean(RaftLockClient.class);
                    Service service = context.getBean("proxiedTwice", Service.class);
                    CompletableFuture<Boolean> jobHadLock = new CompletableFuture<>();

                    service.job(jobHadLock);

                    assertThat(jobHadLock).succeedsWithin(BOUND).isEqualTo(true);
                    assertThat(service.later()).succeedsWithin(BOUND).isEqualTo(true);
                    assertThat(
                                    service.withPermit(
                                            client.semaphore("nested/permits", 3)
                                                    ::availablePermits))
                            .isEqualTo(2);
                });
    }

    @Test
    void aMethodOfAJdkProxyTakesItsLock() {
        runner.run(context -> assertThat(context.getBean(Repository.class).save(7)).isTrue());
    }
}
