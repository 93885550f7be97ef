/** TLS on the ports of a node: keys and certificates, handshakes, and peer identity. */
@NullMarked
package io.raftlock.server.tls;

import org.jspecify.annotations.NullMarked;
