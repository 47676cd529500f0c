/**
 * Random histories of names. A {@link NameJournal} records what programs ask and see, and {@link
 * NameChecker} judges each {@link Fact} by the {@link Rule}s. {@link ClusterRun} produces the
 * histories on real nodes in memory.
 */
@NullMarked
package io.roster.testkit.histories;

import org.jspecify.annotations.NullMarked;
