/** The switch for the long timeouts of Roster's own tests. */
@NullMarked
package io.roster.core.internal.patience;

import org.jspecify.annotations.NullMarked;
