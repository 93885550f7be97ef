/** JSON representations of protocol responses, shared by the HTTP API and the command line. */
@NullMarked
package io.raftlock.json;

import org.jspecify.annotations.NullMarked;
