/**
 * What happens before a node serves: the checks, the settings of its Raft group, and the warm-up.
 */
@NullMarked
package io.raftlock.server.startup;

import org.jspecify.annotations.NullMarked;
