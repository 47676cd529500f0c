/** Data structures that keep the memory cost of a process low. */
@NullMarked
package io.roster.core.internal.collection;

import org.jspecify.annotations.NullMarked;
