/** Pictures and pages for the reports of the benchmarks and the chaos tests. */
@NullMarked
package io.raftlock.harness.plot;

import org.jspecify.annotations.NullMarked;
