/** Finds the leader and keeps a connection to it. Depends on neither sessions nor the API. */
@NullMarked
package io.raftlock.client.internal.link;

import org.jspecify.annotations.NullMarked;
