/**
 * A rolling upgrade from an older build, under load. It runs with the client of that build, so it
 * may use only what that client has.
 */
@NullMarked
package io.raftlock.bench.upgrade;

import org.jspecify.annotations.NullMarked;
