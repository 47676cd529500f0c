/** Processes that compute one value. Start with {@link io.roster.core.task.Task}. */
@NullMarked
package io.roster.core.task;

import org.jspecify.annotations.NullMarked;
