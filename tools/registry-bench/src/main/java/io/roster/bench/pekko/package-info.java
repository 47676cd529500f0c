/** Runs the workloads on Pekko. */
@NullMarked
package io.roster.bench.pekko;

import org.jspecify.annotations.NullMarked;
