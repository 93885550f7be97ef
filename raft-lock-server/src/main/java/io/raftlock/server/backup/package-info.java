/**
 * Backups, and the creation of a new cluster from a backup or from the last surviving node's disk.
 */
@NullMarked
package io.raftlock.server.backup;

import org.jspecify.annotations.NullMarked;
