/**
 * The client protocol. {@link Request} and {@link Response} declare the messages, {@link
 * MessageCodec} encodes them, and {@link FramePipeline} frames them on a connection.
 */
@NullMarked
package io.raftlock.protocol;

import org.jspecify.annotations.NullMarked;
