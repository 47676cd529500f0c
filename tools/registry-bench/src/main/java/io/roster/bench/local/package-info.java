/** Workloads on one node. */
@NullMarked
package io.roster.bench.local;

import org.jspecify.annotations.NullMarked;
