/** Planted bugs that the simulation and the chaos tests share. */
@NullMarked
package io.raftlock.harness.mutation;

import org.jspecify.annotations.NullMarked;
