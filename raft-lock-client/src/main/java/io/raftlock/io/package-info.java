/** Files, host names and log output, for clients, commands and nodes alike. Not part of the API. */
@NullMarked
package io.raftlock.io;

import org.jspecify.annotations.NullMarked;
