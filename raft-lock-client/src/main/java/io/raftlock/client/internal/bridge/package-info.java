/**
 * Connects the API to the implementation. This package supplies the implementation with its
 * settings and platform, and produces the exceptions, lock descriptions and metrics that the
 * application sees.
 */
@NullMarked
package io.raftlock.client.internal.bridge;

import org.jspecify.annotations.NullMarked;
