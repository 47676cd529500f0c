/** Simulates the names and leases of a cluster, with and without voters. */
@NullMarked
package io.roster.testkit.quorum;

import org.jspecify.annotations.NullMarked;
