/**
 * Each type of lock through each interface, and through the nearest equivalent of another system.
 */
@NullMarked
package io.raftlock.bench.interfaces;

import org.jspecify.annotations.NullMarked;
