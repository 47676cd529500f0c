/**
 * Simulation of workers that move and survive faults: the real state machine, records and decisions
 * on nodes, a store and a network that fail by a seed.
 */
@NullMarked
package io.roster.testkit.workers;

import org.jspecify.annotations.NullMarked;
