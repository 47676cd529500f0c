/** The workloads of {@code roster bench workers --store}. */
@NullMarked
package io.roster.bench.store;

import org.jspecify.annotations.NullMarked;
