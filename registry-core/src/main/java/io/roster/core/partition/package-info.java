/**
 * A supervisor that spreads keys over identical children.
 *
 * <p>Keys are spread by their hash code, and integers by their absolute value. Resizes run one at a
 * time. New partitions are used once all have started; if one fails, the count is unchanged.
 */
@NullMarked
package io.roster.core.partition;

import org.jspecify.annotations.NullMarked;
