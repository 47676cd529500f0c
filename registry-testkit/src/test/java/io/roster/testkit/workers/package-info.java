/** Simulates workers under faults, with the real state machine, records and reconciler. */
@NullMarked
package io.roster.testkit.workers;

import org.jspecify.annotations.NullMarked;
