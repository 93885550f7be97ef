package io.raftlock.spring.boot;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;

import jakarta.annotation.PostConstruct;

import kotlin.jvm.internal.FunctionReferenceImpl;

import org.springframework.aop.framework.AopContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionOperations;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Beans that call their own locked method, rightly or wrongly. */
@SuppressWarnings({"UnusedMethod", "UnnecessaryLambda"})
final class CallsOnThisSamples {
    private CallsOnThisSamples() {}

    static class Orders {
        Orders self;
        DistributedLock lock;
        Executor executor;

        @Locked(name = "orders/#{#id}", maxWait = "1s")
        public void pay(long id) {}
    }

    public static class Direct extends Orders {
        public void entry(long... ids) {
            for (long id : ids) {
                pay(id > 0 ? id : -id);
            }
        }
    }

    /** In each of these, a method named entry calls pay without its lock. */
    interface Wrong {
        class PrivateHelpers extends Orders {
            public void entry() {
                first(3);
            }

            private void first(int tries) {
                if (tries > 0) {
                    first(tries - 1);
                }
                second(1.5, this);
            }

            private static void second(double amount, Orders orders) {
                orders.pay((long) amount);
            }
        }

        class InHandler extends Orders {
            public void entry(String kind) {
                Orders alias = this;
                try {
                    self.pay(1);
                } catch (IllegalStateException failed) {
                    switch (kind) {
                        case "retry" -> alias.pay(1);
                        default -> throw failed;
                    }
                }
            }
        }

        class Lambda extends Orders {
            public void entry(TransactionOperations transactions) {
                executor.execute(() -> transactions.executeWithoutResult(status -> pay(1)));
            }
        }

        class Reference extends Orders {
            public void entry(List<Long> ids) {
                ids.forEach(this::pay);
            }
        }

        class LambdaThroughHelper extends Orders {
            public void entry() {
                twice(task());
            }

            private Runnable task() {
                return () -> pay(1);
            }

            private void twice(Runnable task) {
                task.run();
                task.run();
            }
        }

        class ReturnedCallback extends Orders {
            public LongConsumer entry() {
                return this::pay;
            }
        }

        class AnonymousClass extends Orders {
            public void entry() {
                new Thread("payer") {
                    @Override
                    public void run() {
                        pay(1);
                    }
                }.start();
            }
        }

        class InnerClass extends Orders {
            class Batch {
                void commit() {
                    pay(1);
                }
            }

            public void entry() {
                new Batch().commit();
            }
        }

        abstract class Template<T> {
            public void entry(T id) {
                pay(id);
            }

            protected abstract void pay(T id);
        }

        class GenericTemplate extends Template<Long> {
            @Override
            @Locked("orders/#{#id}")
            protected void pay(Long id) {}
        }

        interface Payer {
            @Locked("orders")
            void pay();

            default void entry() {
                pay();
            }
        }

        class DefaultMethod implements Payer {
            @Override
            public void pay() {}
        }

        class SuperOfAnotherMethod extends Orders {
            public void entry() {
                super.pay(1);
            }
        }

        class Initializer extends Orders {
            @PostConstruct
            private void entry() {
                pay(1);
            }
        }

        class PrivateJob extends Orders {
            @Scheduled(fixedRate = 1000)
            private void entry() {
                pay(1);
            }
        }

        class PrivateJobWithTwoSchedules extends Orders {
            @Scheduled(fixedRate = 1000)
            @Scheduled(fixedRate = 1500)
            private void entry() {
                pay(1);
            }
        }

        abstract class Job extends Orders {
            @Scheduled(fixedRate = 1000)
            void entry() {
                pay(1);
            }
        }

        class InheritedJob extends Job {}

        class PackagePrivate extends Orders {
            void entry() {
                pay(1);
            }
        }

        class AfterRun extends Orders {
            public void entry() {
                lock.run(() -> pay(1));
                pay(2);
            }
        }

        class OtherLock extends Orders {
            @Locked("accounts/#{#id}")
            public void entry(long id) {
                pay(id);
            }
        }

        class WriteInRead {
            @Locked(name = "prices", mode = Locked.Mode.READ)
            public void entry() {
                pay();
            }

            @Locked(name = "prices", mode = Locked.Mode.WRITE)
            public void pay() {}
        }

        class OnlyTheOtherIsExempt extends Right.Exempt {
            public void entry() {
                refund();
                pay(1);
            }
        }

        /** As Kotlin compiles {@code executor.execute(::pay)}. */
        class KotlinReference extends Orders {
            static final class Pay extends FunctionReferenceImpl implements Runnable {
                Pay(Object receiver) {
                    super(receiver);
                }

                @Override
                public void run() {
                    ((Orders) receiver).pay(1);
                }
            }

            public void entry() {
                executor.execute(new Pay(this));
            }
        }
    }

    /** Each of these is correct, or may be. */
    interface Right {
        class ThroughProxy extends Orders {
            public void entry(Orders other, boolean isInjected) {
                self.pay(1);
                other.pay(1);
                ((Orders) AopContext.currentProxy()).pay(1);
                (isInjected ? self : this).pay(1);
                executor.execute(() -> self.pay(1));
                List.of(1L).forEach(self::pay);
                Orders target = this;
                target = target.self;
                target.pay(1);
            }
        }

        class SameLock extends Orders {
            @Locked(names = {"accounts/#{#id}", "orders/#{#id + 1}"})
            public void entry(long id) {
                pay(id + 1);
                helper();
            }

            protected void helper() {
                pay(1);
            }
        }

        class InsideClient extends Orders {
            public void entry() throws Exception {
                lock.run(() -> executor.execute(() -> pay(1)));
                lock.call(
                        () -> {
                            helper();
                            return 1;
                        });
                withLock(task());
            }

            void helper() {
                pay(1);
            }

            private Runnable task() {
                return new Runnable() {
                    @Override
                    public void run() {
                        pay(1);
                    }
                };
            }

            private void withLock(Runnable task) {
                lock.run(task);
            }
        }

        class ByHand extends Orders {
            public void withThread() {
                lock.lock();
                try {
                    pay(1);
                } finally {
                    lock.unlock();
                }
            }

            public void withGrant() {
                try (LockGrant grant = lock.acquire()) {
                    pay(1);
                }
            }

            public void underCallersLock() {
                if (LockedToken.current() != null) {
                    pay(1);
                }
            }
        }

        interface Collaborator {
            void exclusively(Runnable task);
        }

        class ThroughOtherCode extends Orders {
            private final Map<String, LongConsumer> handlers = new HashMap<>();
            private final Runnable stored = () -> pay(1);

            public void entry(Collaborator other) {
                other.exclusively(() -> pay(1));
                handlers.put("pay", this::pay);
                lock.run(stored);
            }
        }

        class Overriding extends Orders {
            @Override
            @Locked("other")
            public void pay(long id) {
                super.pay(id);
                if (id > 0) {
                    pay(id - 1);
                }
            }
        }

        class Bridge implements Consumer<Long> {
            @Override
            @Locked("orders/#{#id}")
            public void accept(Long id) {}
        }

        /** The compiler adds a bridge, because the superclass is not public. */
        class VisibilityBridge extends Orders {}

        class FinalEntry extends Orders {
            public final void entry() {
                pay(1);
            }
        }

        abstract class WithHelper extends Orders {
            protected void helperOfOtherSubclasses() {
                pay(1);
            }
        }

        class UnusedHelpers extends WithHelper {
            private void dead() {
                pay(1);
            }
        }

        class Exempt extends Orders {
            public void refundAll() {
                refund();
            }

            @Locked(name = "refunds", allowCallsOnThis = true)
            public void refund() {}
        }

        class BeanMethod {
            @Bean
            @Locked("schema")
            public String schema() {
                return "";
            }

            @Bean
            public Integer length() {
                return schema().length();
            }
        }

        class EndlessWrapping extends Orders {
            public void entry() {
                wrap(() -> self.pay(1));
            }

            private void wrap(Runnable task) {
                if (self != null) {
                    wrap(() -> wrap(task));
                    wrap(() -> executor.execute(task));
                    task.run();
                }
            }
        }
    }
}
