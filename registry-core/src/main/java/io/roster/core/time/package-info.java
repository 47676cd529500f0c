/** Clocks and timers that tests can replace. */
@NullMarked
package io.roster.core.time;

import org.jspecify.annotations.NullMarked;
