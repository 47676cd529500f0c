/** Workloads between nodes. */
@NullMarked
package io.roster.bench.remote;

import org.jspecify.annotations.NullMarked;
