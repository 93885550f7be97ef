/** TLS for both ends of a connection: keys, certificates, and error messages. */
@NullMarked
package io.raftlock.tls;

import org.jspecify.annotations.NullMarked;
