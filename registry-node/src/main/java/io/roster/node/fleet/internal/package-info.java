/** Runs the workers of one node; start with {@link io.roster.node.fleet.internal.NodeFleet}. */
@NullMarked
package io.roster.node.fleet.internal;

import org.jspecify.annotations.NullMarked;
