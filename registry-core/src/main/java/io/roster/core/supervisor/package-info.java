/** Supervision trees. Start with {@link io.roster.core.supervisor.Supervisor}. */
@NullMarked
package io.roster.core.supervisor;

import org.jspecify.annotations.NullMarked;
