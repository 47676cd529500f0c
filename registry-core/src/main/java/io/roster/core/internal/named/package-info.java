/** Calls to names whose owner a node may not know yet. */
@NullMarked
package io.roster.core.internal.named;

import org.jspecify.annotations.NullMarked;
