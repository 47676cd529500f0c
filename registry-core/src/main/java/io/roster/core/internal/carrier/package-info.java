/** Schedules virtual threads on platform threads, called carriers. */
@NullMarked
package io.roster.core.internal.carrier;

import org.jspecify.annotations.NullMarked;
