/** Workloads that overload one node. */
@NullMarked
package io.roster.bench.stress;

import org.jspecify.annotations.NullMarked;
