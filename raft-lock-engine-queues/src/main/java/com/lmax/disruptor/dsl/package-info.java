/** The class with which the engine creates its queues. */
@NullMarked
package com.lmax.disruptor.dsl;

import org.jspecify.annotations.NullMarked;
