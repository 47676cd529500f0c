/**
 * The workload of the quorum drill: all nodes compete for names, locks and workers. Times are
 * {@link System#nanoTime}, which all JVMs of a Linux machine share.
 */
@NullMarked
package io.roster.testkit.contest;

import org.jspecify.annotations.NullMarked;
