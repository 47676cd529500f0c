/** Workloads for workers: stored calls, start, rebalancing and failover. */
@NullMarked
package io.roster.bench.workers;

import org.jspecify.annotations.NullMarked;
