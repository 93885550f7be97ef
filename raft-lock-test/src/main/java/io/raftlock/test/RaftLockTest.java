package io.raftlock.test;

import org.junit.jupiter.api.extension.ExtendWith;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Provides a cluster for the tests of a class. Constructors, tests and their lifecycle methods can
 * have parameters of these types:
 *
 * <ul>
 *   <li>{@link io.raftlock.client.RaftLockClient}: each is a separate client, which is closed after
 *       the test;
 *   <li>{@link TestCluster}: the cluster of the class and its nested classes. If a test stops it,
 *       it is restarted for the next one;
 *   <li>{@code String} with {@link Endpoints}: the address of that cluster.
 * </ul>
 *
 * <pre>{@code
 * @RaftLockTest
 * class InvoicesTest {
 *     @Test
 *     void onlyOneInstanceSendsThem(RaftLockClient one, RaftLockClient other) {
 *         ...
 *     }
 * }
 * }</pre>
 *
 * <p>In a test that Spring runs, such as a {@code @SpringBootTest}, it also sets {@code
 * raft-lock.endpoints}. The cluster then belongs to the application context: classes that share a
 * cached context share its cluster. An {@code @Autowired} client is the application's own.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith(RaftLockExtension.class)
public @interface RaftLockTest {
    /** The kind of cluster: a real node, or {@link InMemoryCluster}. */
    Class<? extends TestCluster> value() default TestCluster.class;
}
