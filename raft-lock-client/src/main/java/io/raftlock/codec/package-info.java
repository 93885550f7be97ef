/**
 * Derives the encoding of a record from its declaration, for the client protocol and for the log.
 * Not part of the API.
 */
@NullMarked
package io.raftlock.codec;

import org.jspecify.annotations.NullMarked;
