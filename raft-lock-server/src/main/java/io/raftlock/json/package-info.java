/** Answers of the protocol as JSON, the same for the HTTP API and the command line. */
@NullMarked
package io.raftlock.json;

import org.jspecify.annotations.NullMarked;
