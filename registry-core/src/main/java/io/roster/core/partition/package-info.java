/** A supervisor that spreads keys over identical children. */
@NullMarked
package io.roster.core.partition;

import org.jspecify.annotations.NullMarked;
