/**
 * The replicated log as the rest of the node sees it: proposals, their results (verdicts), and
 * leadership.
 */
@NullMarked
package io.raftlock.server.log;

import org.jspecify.annotations.NullMarked;
