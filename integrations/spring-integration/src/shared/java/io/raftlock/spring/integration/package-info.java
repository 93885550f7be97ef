/** A Spring Integration lock registry backed by a raft-lock cluster. */
@NullMarked
package io.raftlock.spring.integration;

import org.jspecify.annotations.NullMarked;
