/**
 * Requests on their way to the cluster: numbered so that they take effect once, and repeated until
 * they are answered.
 */
@NullMarked
package io.raftlock.client.internal.request;

import org.jspecify.annotations.NullMarked;
