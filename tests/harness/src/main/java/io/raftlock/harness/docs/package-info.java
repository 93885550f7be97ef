/** Checks of the manual, in the checkout and in the packages. */
@NullMarked
package io.raftlock.harness.docs;

import org.jspecify.annotations.NullMarked;
