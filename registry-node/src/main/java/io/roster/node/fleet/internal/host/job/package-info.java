/**
 * Runs jobs. A {@code JobWorker} keeps each job in the store. {@link
 * io.roster.node.fleet.internal.host.job.Jobs} has a {@code JobQueue} for each type, which starts a
 * {@code JobRun} for each attempt.
 */
@NullMarked
package io.roster.node.fleet.internal.host.job;

import org.jspecify.annotations.NullMarked;
