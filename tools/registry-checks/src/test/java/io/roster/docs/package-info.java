/** Runs the examples in the docs. */
@NullMarked
package io.roster.docs;

import org.jspecify.annotations.NullMarked;
