/** The partition drill for a cluster with a quorum, and its checker. */
@NullMarked
package io.roster.testkit.drill.quorum;

import org.jspecify.annotations.NullMarked;
