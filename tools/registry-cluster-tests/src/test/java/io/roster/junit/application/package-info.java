/**
 * Tests names, locks, supervisors, links, monitors and workers in combination. A seed gives a
 * {@link Blueprint}, {@link Deployment} runs it through faults, and {@link ApplicationRules} checks
 * what its processes have written to the {@link Journal}.
 *
 * <p>A seed does not fix the order of threads, so a failure may need several runs.
 */
@NullMarked
package io.roster.junit.application;

import org.jspecify.annotations.NullMarked;
