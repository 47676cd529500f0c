/** Reads the input of the demo: lines of {@code room<TAB>user<TAB>text}. */
@NullMarked
package io.roster.demo.input;

import org.jspecify.annotations.NullMarked;
