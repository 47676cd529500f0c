/** Starts the nodes of drills, of the demo and of tests. */
@NullMarked
package io.roster.testkit.cluster.internal;

import org.jspecify.annotations.NullMarked;
