/** Runs the examples in the docs. */
@NullMarked
package io.roster.demo.docs;

import org.jspecify.annotations.NullMarked;
