/** Internal: how Roster writes and runs its protocols, as state machines in supervised parts. */
@NullMarked
package io.roster.core.machine;

import org.jspecify.annotations.NullMarked;
