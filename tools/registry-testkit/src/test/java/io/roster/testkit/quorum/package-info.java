/** Simulates the leases, gates and name tables of a cluster with a quorum. */
@NullMarked
package io.roster.testkit.quorum;

import org.jspecify.annotations.NullMarked;
