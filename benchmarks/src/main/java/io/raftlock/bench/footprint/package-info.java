/** What a server costs to start and to keep running. */
@NullMarked
package io.raftlock.bench.footprint;

import org.jspecify.annotations.NullMarked;
