/** The parts of a heal that need no name table: cycles of owners, timeouts and who owns a lock. */
@NullMarked
package io.roster.node.names.internal.conflict;

import org.jspecify.annotations.NullMarked;
