/** Signals between processes, and exit reasons. */
@NullMarked
package io.roster.core.signal;

import org.jspecify.annotations.NullMarked;
