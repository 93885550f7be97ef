/** Certificates and users of the runs with TLS. */
@NullMarked
package io.raftlock.chaos.security;

import org.jspecify.annotations.NullMarked;
