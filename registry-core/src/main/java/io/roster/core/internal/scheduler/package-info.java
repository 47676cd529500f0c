/** Assigns threads to processes, and parks and wakes them. */
@NullMarked
package io.roster.core.internal.scheduler;

import org.jspecify.annotations.NullMarked;
