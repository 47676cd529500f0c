/** Stress tests for races. Failures include the random seed. */
@org.jspecify.annotations.NullMarked
package io.roster.core.stress;
