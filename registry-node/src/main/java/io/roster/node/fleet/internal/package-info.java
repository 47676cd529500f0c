/** Runs the workers of one node; start with {@link io.roster.node.fleet.internal.FleetNode}. */
@NullMarked
package io.roster.node.fleet.internal;

import org.jspecify.annotations.NullMarked;
