/** Keeps the member correct and quick beside sick nodes, differing views and steps of a clock. */
@NullMarked
package io.roster.node.hazelcast.internal.faults;

import org.jspecify.annotations.NullMarked;
