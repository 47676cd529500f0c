/** A drill that checks that workers keep acknowledged writes through node and network faults. */
@NullMarked
package io.roster.testkit.drill.workers;

import org.jspecify.annotations.NullMarked;
