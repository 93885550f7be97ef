/**
 * Those types and methods of the library {@code com.lmax:disruptor}, version 3.4, that the Raft
 * engine uses, but without a ring buffer: see {@link io.raftlock.queue}.
 */
@NullMarked
package com.lmax.disruptor;

import org.jspecify.annotations.NullMarked;
