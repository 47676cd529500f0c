/** Starts, stops and cleans up child JVMs; see {@link io.roster.testkit.cluster.JvmCluster}. */
@NullMarked
package io.roster.testkit.cluster;

import org.jspecify.annotations.NullMarked;
