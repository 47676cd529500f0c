/** Runs jobs. A {@code JobWorker} keeps each job in the store, and a {@code JobQueue} runs it. */
@NullMarked
package io.roster.node.fleet.internal.host.job;

import org.jspecify.annotations.NullMarked;
