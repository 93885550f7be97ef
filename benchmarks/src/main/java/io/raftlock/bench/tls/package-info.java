/** What TLS costs. */
@NullMarked
package io.raftlock.bench.tls;

import org.jspecify.annotations.NullMarked;
