/** Finds code that outlives its name, lock or term, and tells a drill when such code runs. */
@NullMarked
package io.roster.core.internal.holder;

import org.jspecify.annotations.NullMarked;
