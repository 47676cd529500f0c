/** Runs workloads, compares them with other systems and prints the results. */
@NullMarked
package io.roster.bench;

import org.jspecify.annotations.NullMarked;
