/** The memory for all that waits on a node. Start at {@code ByteBudget}. */
@NullMarked
package io.roster.core.internal.budget;

import org.jspecify.annotations.NullMarked;
