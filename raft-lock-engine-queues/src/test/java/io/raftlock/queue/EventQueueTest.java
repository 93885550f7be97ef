package io.raftlock.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class EventQueueTest {
    private final List<EventQueue<?>> started = new ArrayList<>();

    private <E> EventQueue<E> started(
            String name, int capacity, boolean isForOwnThread, Consumer<E> handler) {
        EventQueue<E> queue =
                new EventQueue<>(
                        capacity,
                        isForOwnThread,
                        (event, isLast) -> handler.accept(event),
                        work -> new Thread(work, name));
        queue.start();
        started.add(queue);
        return queue;
    }

    @AfterEach
    void stop() {
        started.forEach(EventQueue::stop);
    }

    private static String here() {
        return Thread.currentThread().getName();
    }

    /** Waits until the queue's thread has handled all events. */
    private static void settle(EventQueue<Runnable> queue) throws InterruptedException {
        CountDownLatch handled = new CountDownLatch(1);
        queue.publish(handled::countDown);
        handled.await();
    }

    @Test
    void eventsPublishedOutsideACallAreHandledByTheQueuesThread() throws InterruptedException {
        List<String> handledBy = new CopyOnWriteArrayList<>();
        EventQueue<Runnable> queue = started("own", 10, false, Runnable::run);
        queue.publish(() -> handledBy.add(here() + " for " + InPlace.handledQueue()));
        settle(queue);
        assertThat(handledBy).containsExactly("own for own");
        assertThat(InPlace.handledQueue()).isEmpty();
    }

    @Test
    void eventsPublishedInACallAreHandledByItsThreadAfterIt() {
        List<String> steps = new ArrayList<>();
        ReentrantLock lock = new ReentrantLock();
        EventQueue<String> second = started("second", 10, false, steps::add);
        EventQueue<String> first =
                started(
                        "first",
                        10,
                        false,
                        event -> {
                            steps.add(event + (lock.isHeldByCurrentThread() ? " locked" : ""));
                            second.publish("then " + event + " for " + InPlace.handledQueue());
                            steps.add("published");
                        });
        InPlace.run(
                () -> {
                    lock.lock();
                    InPlace.run(() -> first.publish("one"));
                    first.publish("two");
                    steps.add("called");
                    lock.unlock();
                });
        assertThat(steps)
                .containsExactly(
                        "called",
                        "one",
                        "published",
                        "two",
                        "published",
                        "then one for first",
                        "then two for first");
    }

    @Test
    void blockingEventsAreHandledOnlyByTheQueuesThread() throws InterruptedException {
        List<String> handledBy = new CopyOnWriteArrayList<>();
        EventQueue<Runnable> queue = started("own", 10, true, Runnable::run);
        InPlace.run(() -> queue.publish(() -> handledBy.add(here())));
        settle(queue);
        assertThat(handledBy).containsExactly("own");
    }

    @Test
    void aQueuesThreadHandlesNoOtherQueue() throws InterruptedException {
        List<String> handledBy = new CopyOnWriteArrayList<>();
        EventQueue<Runnable> other = started("other", 10, false, Runnable::run);
        EventQueue<Runnable> queue = started("own", 10, false, Runnable::run);
        queue.publish(() -> other.publish(() -> handledBy.add(here())));
        settle(queue);
        settle(other);
        assertThat(handledBy).containsExactly("other");
    }

    @Test
    void eventsOfACallThatThrowsAreHandled() {
        List<String> handled = new ArrayList<>();
        EventQueue<String> queue = started("own", 10, false, handled::add);
        assertThatThrownBy(
                        () ->
                                InPlace.run(
                                        () -> {
                                            queue.publish("event");
                                            throw new IllegalStateException("broken");
                                        }))
                .hasMessage("broken");
        assertThat(handled).containsExactly("event");
    }

    @Test
    void theQueuesThreadTakesOverIfEventsKeepComing() throws InterruptedException {
        AtomicInteger left = new AtomicInteger(1_000);
        List<String> handledBy = new CopyOnWriteArrayList<>();
        CountDownLatch over = new CountDownLatch(1);
        EventQueue<Runnable> queue = started("own", 10, false, Runnable::run);
        Runnable chain =
                new Runnable() {
                    @Override
                    public void run() {
                        handledBy.add(here());
                        if (left.decrementAndGet() > 0) {
                            queue.publish(this);
                        } else {
                            over.countDown();
                        }
                    }
                };
        InPlace.run(() -> queue.publish(chain));
        over.await();
        assertThat(handledBy).hasSize(1_000).startsWith(here()).endsWith("own");
        assertThat(handledBy).filteredOn(here()::equals).hasSizeLessThan(20);
    }

    @Test
    void aCallThatFillsAQueueWaitsForTheQueuesThread() {
        List<Integer> handled = new CopyOnWriteArrayList<>();
        EventQueue<Integer> queue = started("own", 4, false, handled::add);
        assertThat(queue.room()).isEqualTo(queue.capacity()).isEqualTo(4);
        InPlace.run(() -> IntStream.range(0, 100).forEach(queue::publish));
        while (queue.room() < 4) {
            Thread.onSpinWait();
        }
        assertThat(handled).containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
    }

    @Test
    void eachHandledEventFreesItsRoomBeforeItsBatchEnds() {
        List<Integer> rooms = new ArrayList<>();
        EventQueue<Runnable> queue = started("own", 4, false, Runnable::run);
        InPlace.run(
                () ->
                        IntStream.range(0, 4)
                                .forEach(event -> queue.publish(() -> rooms.add(queue.room()))));
        assertThat(rooms).containsExactly(0, 1, 2, 3);
    }

    private record Numbered(int publisher, int number) {}

    @Test
    void eventsAreHandledOnceInOrderAndOneAtATime() throws InterruptedException {
        int publishers = 6;
        int events = 30_000;
        int[] next = new int[publishers]; // of the handler alone: no lock, and not volatile
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger wrong = new AtomicInteger();
        EventQueue<Numbered> queue =
                started(
                        "own",
                        64,
                        false,
                        event -> {
                            if (inside.incrementAndGet() != 1
                                    || next[event.publisher]++ != event.number) {
                                wrong.incrementAndGet();
                            }
                            inside.decrementAndGet();
                        });
        List<Thread> threads =
                IntStream.range(0, publishers)
                        .mapToObj(
                                publisher ->
                                        new Thread(
                                                () -> publish(queue, publisher, events),
                                                "publisher-" + publisher))
                        .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        while (queue.room() < 64) {
            Thread.onSpinWait();
        }
        assertThat(wrong).hasValue(0);
        assertThat(next).containsOnly(events);
    }

    /** Half of the publishers handle events themselves. */
    private static void publish(EventQueue<Numbered> queue, int publisher, int events) {
        Stream<Runnable> calls =
                IntStream.range(0, events)
                        .mapToObj(number -> () -> queue.publish(new Numbered(publisher, number)));
        calls.forEach(publisher % 2 == 0 ? InPlace::run : Runnable::run);
    }
}
