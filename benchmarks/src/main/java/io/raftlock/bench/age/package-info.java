/** Takes a cluster and its clients through a long life, and checks that nothing keeps growing. */
@NullMarked
package io.raftlock.bench.age;

import org.jspecify.annotations.NullMarked;
