/** Test support for applications: a cluster in memory, started by {@link RosterCluster}. */
@NullMarked
package io.roster.junit;

import org.jspecify.annotations.NullMarked;
