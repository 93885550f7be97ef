/**
 * Connects the API to the implementation: settings and the platform come in; exceptions,
 * descriptions and metrics go out.
 */
@NullMarked
package io.raftlock.client.internal.bridge;

import org.jspecify.annotations.NullMarked;
