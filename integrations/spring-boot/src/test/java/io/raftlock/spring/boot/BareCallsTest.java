package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Whenever Spring calls a locked method, the method has its lock or the starter reports it. */
@ExtendWith(OutputCaptureExtension.class)
class BareCallsTest {
    private static final String LENIENT = "--raft-lock.strict=false";
    private static final String REPORT = "runs without its lock";

    /** For each call, whether it had its lock. */
    private static final BlockingQueue<Boolean> CALLS = new LinkedBlockingQueue<>();

    private static void recordCall() {
        try {
            CALLS.add(LockedToken.current() != null);
        } catch (IllegalStateException unlocked) {
            CALLS.add(false);
        }
    }

    @BeforeEach
    void forgetCalls() {
        CALLS.clear();
    }

    @ImportAutoConfiguration({AopAutoConfiguration.class, RaftLockAutoConfiguration.class})
    @EnableScheduling
    static class Application {}

    private static ConfigurableApplicationContext start(Class<?> bean, String... arguments) {
        return builder(bean).sources(Application.class).run(arguments);
    }

    private static SpringApplicationBuilder builder(Class<?> bean) {
        return new SpringApplicationBuilder(bean)
                .web(WebApplicationType.NONE)
                .properties(
                        TestNode.property(),
                        "spring.main.banner-mode=off",
                        "spring.main.allow-circular-references=true");
    }

    static class Plain {
        @Locked("bare")
        public void work() {
            recordCall();
        }
    }

    static class Constructed {
        @PostConstruct
        @Locked("bare")
        void work() {
            recordCall();
        }
    }

    static class Base {
        @PostConstruct
        void work() {}
    }

    static class Overriding extends Base {
        @Override
        @Locked("bare")
        void work() {
            recordCall();
        }
    }

    @Lazy
    static class LazilyConstructed extends Constructed {}

    static class Initializing implements InitializingBean {
        @Override
        @Locked("bare")
        public void afterPropertiesSet() {
            recordCall();
        }
    }

    static class InitMethod {
        @Bean(initMethod = "work")
        Object plain() {
            return new Plain();
        }
    }

    static class Injected {
        @Autowired
        @Locked("bare")
        void work(Environment environment) {
            recordCall();
        }
    }

    static class NameAware implements BeanNameAware {
        @Override
        @Locked("bare")
        public void setBeanName(String name) {
            recordCall();
        }
    }

    static class Destroyed {
        @PreDestroy
        @Locked("bare")
        void work() {
            recordCall();
        }
    }

    static class Disposable implements DisposableBean {
        @Override
        @Locked("bare")
        public void destroy() {
            recordCall();
        }
    }

    static class Closeable implements AutoCloseable {
        @Override
        @Locked("bare")
        public void close() {
            recordCall();
        }
    }

    public static class Stoppable {
        @Locked("bare")
        public void shutdown() {
            recordCall();
        }
    }

    static class InferredDestroyMethod {
        @Bean
        Stoppable stoppable() {
            return new Stoppable();
        }
    }

    static class Stopped implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        @Locked("bare")
        public void stop() {
            recordCall();
        }

        @Override
        public boolean isRunning() {
            return true;
        }
    }

    static class EarlyProcessor implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    static class NeededByPostProcessor {
        @Bean
        static Plain plain() {
            return new Plain();
        }

        @Bean
        static EarlyProcessor processor(Plain plain) {
            return new EarlyProcessor();
        }
    }

    static class ProductNeededEarly {
        @Bean
        static FactoryBean<Plain> plain() {
            return new FactoryBean<>() {
                @Override
                public Plain getObject() {
                    return new Plain();
                }

                @Override
                public Class<?> getObjectType() {
                    return Plain.class;
                }
            };
        }

        @Bean
        static BeanFactoryPostProcessor processor() {
            return beans -> beans.getBean("plain");
        }
    }

    static class Registered {
        @Bean
        static BeanFactoryPostProcessor processor() {
            return beans -> beans.registerSingleton("plain", new Plain());
        }
    }

    static class RegisteredSpy {
        @Bean
        static BeanFactoryPostProcessor processor() {
            return beans -> beans.registerSingleton("spy", Mockito.spy(new Plain()));
        }
    }

    static class Infrastructure extends Plain implements AopInfrastructureBean {}

    static class Partner {
        @Autowired InCycle other;
    }

    abstract static class InCycle {
        @Autowired Partner partner;

        @Bean
        static Partner partner() {
            return new Partner();
        }
    }

    static class JobInCycle extends InCycle {
        @Scheduled(fixedDelay = 3_600_000)
        @Locked("bare")
        void work() {
            recordCall();
        }
    }

    static class BesidePrivateJob extends JobInCycle {
        @Scheduled(fixedDelay = 3_600_000)
        @SuppressWarnings("UnusedMethod") // Spring calls it
        private void other() {}
    }

    static Stream<Arguments> bareCalls() {
        return Stream.of(
                arguments(Constructed.class, "Constructed.work", "ApplicationReadyEvent"),
                arguments(Overriding.class, "Overriding.work", "ApplicationReadyEvent"),
                arguments(Initializing.class, "afterPropertiesSet", "ApplicationReadyEvent"),
                arguments(InitMethod.class, "Plain.work", "ApplicationReadyEvent"),
                arguments(Injected.class, "Injected.work", "ApplicationReadyEvent"),
                arguments(NameAware.class, "setBeanName", "ApplicationReadyEvent"),
                arguments(Destroyed.class, "Destroyed.work", "ContextClosedEvent"),
                arguments(Disposable.class, "Disposable.destroy", "ContextClosedEvent"),
                arguments(Closeable.class, "Closeable.close", "ContextClosedEvent"),
                arguments(InferredDestroyMethod.class, "Stoppable.shutdown", "ContextClosedEvent"),
                arguments(Stopped.class, "Stopped.stop", "another bean"),
                arguments(NeededByPostProcessor.class, "Plain.work", "@Lazy"),
                arguments(ProductNeededEarly.class, "Plain.work", "@Lazy"),
                arguments(Infrastructure.class, "Plain.work", "ordinary bean"),
                arguments(Registered.class, "Plain.work", "registerBean"),
                arguments(RegisteredSpy.class, "Plain.work", "registerBean"),
                arguments(BesidePrivateJob.class, "JobInCycle.work", "Make other public"));
    }

    @ParameterizedTest
    @MethodSource("bareCalls")
    void aBareCallIsLoggedOnceWithItsRemedy(
            Class<?> bean, String method, String remedy, CapturedOutput output)
            throws InterruptedException {
        try (ConfigurableApplicationContext context = start(bean, LENIENT)) {
            context.getBeanProvider(Plain.class).ifAvailable(Plain::work);
            if (InCycle.class.isAssignableFrom(bean)) {
                assertThat(CALLS.poll(1, TimeUnit.MINUTES)).isFalse();
                CALLS.add(false);
            }
        }

        assertThat(CALLS).as("calls that had their lock").contains(false);
        assertThat(output.getAll().lines().filter(line -> line.contains(REPORT)))
                .singleElement()
                .asString()
                .contains("ERROR", method, remedy);
    }

    @ParameterizedTest
    @MethodSource("bareCalls")
    void aBareCallStopsTheApplicationBeforeItIsMade(Class<?> bean, String method, String remedy) {
        assertStops(() -> start(bean), method, remedy);
        assertThat(CALLS).isEmpty();
    }

    private static void assertStops(Runnable start, String... words) {
        assertThatThrownBy(start::run)
                .extracting(
                        failure -> NestedExceptionUtils.getMostSpecificCause(failure).getMessage())
                .asString()
                .contains(words);
    }

    @Test
    void aLazyBeanIsCheckedAtStartup() {
        assertStops(() -> start(LazilyConstructed.class), "Constructed.work");
    }

    @Test
    void aDisabledStarterChecksToo() {
        assertStops(() -> start(Constructed.class, "--raft-lock.enabled=false"), REPORT);
    }

    @Test
    void aContextWithoutTheAutoConfigurationIsReported() {
        assertStops(() -> builder(Plain.class).run(), "Plain.work", "@ImportAutoConfiguration");
    }

    @Lazy
    static class LazyPlain extends Plain {}

    @Scope("prototype")
    static class PrototypePlain extends Plain {}

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class ScopedPlain extends Plain {}

    static class UnknownClass {
        @Bean
        @Lazy
        Object unknown() {
            return new Plain();
        }
    }

    @EnableAspectJAutoProxy
    static class Proxies {}

    private static AnnotationConfigApplicationContext childOf(
            ConfigurableApplicationContext parent, Class<?>... beans) {
        AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext();
        child.setParent(parent);
        child.register(beans);
        return child;
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, LazyPlain.class, PrototypePlain.class, ScopedPlain.class})
    void soIsAChildContext(Class<?> bean) {
        try (ConfigurableApplicationContext parent = start(Plain.class);
                AnnotationConfigApplicationContext child = childOf(parent, bean)) {
            assertStops(child::refresh, "Plain.work", "@ImportAutoConfiguration");
        }
    }

    @Test
    void aLazyBeanOfAnUnknownClassIsReportedWhenItIsCreated() {
        try (ConfigurableApplicationContext parent = start(Plain.class);
                AnnotationConfigApplicationContext child = childOf(parent, UnknownClass.class)) {
            child.refresh();

            assertStops(() -> child.getBean("unknown"), "Plain.work", "@ImportAutoConfiguration");
        }
    }

    @Test
    void aChildContextThatAppliesItsParentsAdviceIsNotReported() {
        try (ConfigurableApplicationContext parent = start(Plain.class);
                AnnotationConfigApplicationContext child =
                        childOf(parent, Proxies.class, LazyPlain.class)) {
            child.refresh();

            child.getBean(LazyPlain.class).work();

            assertThat(CALLS).containsExactly(true);
        }
    }

    @EnableAsync
    static class AsyncJobInCycle extends JobInCycle {
        @Async
        void other() {}
    }

    static class ListenerInCycle extends InCycle
            implements ApplicationListener<ApplicationReadyEvent> {
        @Override
        @Locked("bare")
        public void onApplicationEvent(ApplicationReadyEvent event) {
            recordCall();
        }
    }

    static class Ready {
        @EventListener(ApplicationReadyEvent.class)
        @Locked("bare")
        void work() {
            recordCall();
        }
    }

    static class Runner implements ApplicationRunner {
        @Override
        @Locked("bare")
        public void run(ApplicationArguments arguments) {
            recordCall();
        }
    }

    static class AfterSingletons implements SmartInitializingSingleton {
        @Override
        @Locked("bare")
        public void afterSingletonsInstantiated() {
            recordCall();
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                JobInCycle.class,
                AsyncJobInCycle.class,
                ListenerInCycle.class,
                Ready.class,
                Runner.class,
                AfterSingletons.class
            })
    @SuppressWarnings("try") // the application runs by itself
    void otherCallsHaveTheirLock(Class<?> bean) throws InterruptedException {
        try (ConfigurableApplicationContext context = start(bean)) {
            assertThat(CALLS.poll(1, TimeUnit.MINUTES)).isTrue();
        }
        assertThat(CALLS).isEmpty();
    }

    static class Closing {
        @EventListener(ContextClosedEvent.class)
        @Locked("bare")
        void work() {
            recordCall();
        }
    }

    @Test
    void theRemedyForADestroyMethodHasItsLock() {
        start(Closing.class).close();

        assertThat(CALLS).containsExactly(true);
    }

    static class Harmless {
        @Bean
        @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
        Plain scoped() {
            return new Plain();
        }

        @Bean(destroyMethod = "")
        Closeable neverClosed() {
            return new Closeable();
        }

        @Bean
        static BeanFactoryPostProcessor processor() {
            return beans -> beans.registerSingleton("mock", Mockito.mock(Ready.class));
        }
    }

    @Test
    void scopedProxiesMocksAndMethodsThatSpringDoesNotCallAreAccepted() {
        try (ConfigurableApplicationContext context = start(Harmless.class)) {
            context.getBean("scoped", Plain.class).work();
        }

        assertThat(CALLS).containsExactly(true);
    }
}
