/**
 * A user's code. The tests compile it against the released jars, and run it on the released and on
 * the current jars. It can therefore use only the released API, and no nullness annotations.
 */
@NullMarked
package io.roster.testkit.compatibility.program;

import org.jspecify.annotations.NullMarked;
