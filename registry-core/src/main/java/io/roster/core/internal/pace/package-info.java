/** When something may run: timers, retries and log lines. */
@NullMarked
package io.roster.core.internal.pace;

import org.jspecify.annotations.NullMarked;
