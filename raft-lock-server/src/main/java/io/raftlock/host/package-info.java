/** Runs a node inside another application, which loads it with a separate class loader. */
@NullMarked
package io.raftlock.host;

import org.jspecify.annotations.NullMarked;
